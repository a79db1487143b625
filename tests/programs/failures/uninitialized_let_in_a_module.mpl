module Shop do
  let held = [fn -> prices end]
  let early = List.head(held)()
  let prices = 5
end

fn main() do
  println("never")
end
