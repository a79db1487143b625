# `size - 1` is an ordinary key for a map, although it is the last index of a list.
@python("counts[len(counts) - 1]", :here) fn latest(counts :: Map<Int, Int>) -> Int

fn main() do
  let counts = %{0 => 1, 1 => 2}
  let counts = Map.put(counts, Map.size(counts) - 1, 7)
  println("${counts}")
  println("${latest(%{0 => 5})}")
end
