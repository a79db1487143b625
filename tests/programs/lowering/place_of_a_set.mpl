# The index of a change is checked before the next change reads the list, and the panic has the line of the first.
fn main() do
  let items = [1, 2]
  let swapped = items
    |> List.set(5, items.get(0))
    |> List.set(0, items.get(5))
  println("${swapped}")
end
