service Tally do
  fn init() -> Int = 0
  receive do |n| :one -> n + 1 _ -> n end
end

fn main() do
  println(case true do true -> "a" false -> "b" end)
  println(case true do true -> do "a" end false -> "b" end)
  println(case true do true -> "a"; false -> "b" end)
  println(receive do 1 -> "a" _ -> "b" after 0 -> "c" end)
  println(receive do 1 -> "a" after 0 -> "c" end)
end
