# Loops that update an unshared map or list, and loops that retain the old version.
fn count(words :: List<String>, counts :: Map<String, Int>) -> Map<String, Int> do
  case words do
    [] -> counts
    w :: rest -> count(rest, Map.update(counts, w, 1, fn n -> n + 1 end))
  end
end

fn sieve(marks :: List<Bool>, at :: Int, by :: Int) -> List<Bool> do
  if at >= List.length(marks) do
    marks
  else
    sieve(List.set(marks, at, false), at + by, by)
  end
end

fn history(counts :: Map<String, Int>, left :: Int, seen :: List<Map<String, Int>>) do
  if left == 0 do
    seen
  else
    history(Map.update(counts, "n", 1, fn n -> n + 1 end), left - 1, seen.append(counts))
  end
end

fn main() do
  println("${count("a b a c a".split(" "), %{})}")
  let all = List.repeat(true, 10)
  println("${sieve(all, 4, 2).filter(fn m -> m end).length()} ${all.count(fn m -> m end)}")
  println("${history(%{}, 3, [])}")
  println("${[3, 1, 2].max().unwrap()} ${[1.5, 2.0].sum()} ${List.sum([])} ${["b", "a"].min()}")
  let none :: List<Float> = []
  println("${none.sum()} ${[1, 2, 3].sum()}")
end
