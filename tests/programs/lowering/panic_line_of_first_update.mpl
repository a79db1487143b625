# An update checks its index before the next update reads the list, and panics at its own line.
fn main() do
  let items = [1, 2]
  let swapped = items
    |> List.set(5, items.get(0))
    |> List.set(0, items.get(5))
  println("${swapped}")
end
