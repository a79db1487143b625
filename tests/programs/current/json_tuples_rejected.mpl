struct Job do
  owner :: (String, Pid)
  nothing :: (Int, ())
end deriving(Json)

fn main() do
  println(Json.encode((1, fn -> 2 end)))
  println(Json.encode(%{(1, 2) => 3}))
end
