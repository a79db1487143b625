# The compiler cannot see that `held` is called while `late` is not initialized yet.
let held = [fn -> late end]

let early = List.head(held)()

let late = 5

fn main() do
  println("${early}")
end
