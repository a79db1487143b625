# The cost of set comparison must not depend on removed elements, or this would take minutes.
fn main() do
  let all = Set.from_list(Range.to_list(0..300000))
  let left = Iter.reduce(1..300000, all, fn set, n -> Set.remove(set, n) end)
  println("${List.count(Range.to_list(0..200000), fn n -> [left] == [Set.from_list([n])] end)}")
end
