# The size of a map less one is a key like any other, where of a list it is the last place.
@python("counts[len(counts) - 1]", :here) fn latest(counts :: Map<Int, Int>) -> Int

fn main() do
  let counts = %{0 => 1, 1 => 2}
  let counts = Map.put(counts, Map.size(counts) - 1, 7)
  println("${counts}")
  println("${latest(%{0 => 5})}")
end
