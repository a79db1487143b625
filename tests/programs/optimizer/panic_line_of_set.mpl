# An in-place update panics at the line of the call, like any other update.
fn main() do
  let numbers = [1, 2, 3]
  let changed = numbers
    |> List.set(0, 4)
  let wrong = changed
    |> List.set(3, 5)
  println("${wrong}")
end
