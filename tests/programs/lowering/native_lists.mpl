# Lists that are only iterated or counted stay Python lists. Other uses convert them to Mesh lists.

struct Sink do
  append :: Fun(Int) -> Int
  extend :: Fun(List<Int>) -> Int
end

fn enumerate(items :: List<Int>) -> Int = List.sum(items) + List.length(items.append(1))

fn forgotten(items :: List<Int>, others :: List<Int>) -> Int do
  for other in others do
    items.append(other)
  end
  List.length(items)
end

fn counted(items :: List<Int>, seen :: List<Int>) -> String do
  let fresh = items.filter(fn item -> !seen.contains(item) end)
  if fresh.is_empty() do
    "nothing of ${items.length()}"
  else if fresh != [] && fresh.length() > 2 do
    "many: ${for item in fresh do item + 1 end}"
  else
    "few: ${fresh}"
  end
end

fn only_counted(items :: List<Int>) -> String do
  let fresh = items.filter(fn item -> item > 1 end)
  let sum = fresh.reduce(0, fn sum, item -> sum + item end)
  "${fresh.length()} ${fresh.is_empty()} ${sum} ${fresh.map(to_string).join("-")}"
end

fn closed_over(items :: List<Int>) -> Fun() -> Int do
  let fresh = items.filter(fn item -> item > 1 end)
  fn () -> fresh.reduce(fresh.length(), fn sum, item -> sum + item end) end
end

fn spread(items :: List<Int>, sink :: Sink) -> (Int, Int) do
  let doubled = items.map(fn item -> item * 2 end)
  for item in items do
    sink.append(item)
  end
  (sink.extend(doubled), enumerate(doubled))
end

fn waves(steps :: Map<Int, List<Int>>, start :: Int) -> List<List<Int>> do
  fn go([], _, waves) = waves
  fn go(wave, seen, waves) do
    let next = wave.flat_map(fn at -> steps.get(at) end).uniq()
    let fresh = next.filter(fn at -> !Set.contains(seen, at) end)
    go(fresh, fresh.reduce(seen, Set.add), waves.append(wave))
  end
  go([start], Set.from_list([start]), [])
end

fn remainders(a :: Int, b :: Int) -> (Int, Int, Int) = (a / b, a % b, (a + 1) * 3 % b)

fn asked(items :: List<Int>, at :: Int) -> String do
  let doubled = items.map(fn item -> item * 2 end)
  "${doubled.get(at)} ${doubled.head()} ${doubled.last()} ${doubled.length()}"
end

fn chosen(n :: Int) -> String = ["a", "b", "c"].get(n % 4 - 1)

fn split(line :: String) -> String do
  case line.split(" ") do
    [a, b, c] -> "${c} ${b} ${a}"
    [a, b] -> "${b} ${a}"
    _ -> "?"
  end
end

fn of_two(a :: Int, b :: Int) -> (Int, Int) do
  (Math.min(a * 3, b + 1), Math.max(Math.min(a, b), Math.max(a * a, b)))
end

fn padded(text :: String, fill :: String) -> String do
  "${text.pad_start(6, "0")} ${text.pad_end(6, "ab")} ${text.pad_start(6, fill)} ${text.pad_end(6, fill)}"
end

fn main() do
  println(
    "${asked([1, 2, 3], 2)}, ${chosen(1)}, ${chosen(3)}, ${split("x y z")}, ${split("x y")}, ${split("")}"
  )
  println("${of_two(1, 2)} ${of_two(5, -2)} ${of_two(-3, -3)}")
  println("${padded("abc", "xy")}, ${padded("much longer", "-")}, ${padded("", "")}")
  println("${"summer".slice(1, 3)}${"summer".slice(-2, 2)}${"summer".slice(2, -1)}")
  for work in [
    fn () -> asked([1], 1) end,
    fn () -> asked([1], -1) end,
    fn () -> asked([], 0) end,
    fn () -> chosen(4) end
  ] do
    println("${Job.await(Job.async(work))}")
  end
  println("${forgotten([1], [2, 3])}")
  for seen in [[], [1], [1, 2, 3]] do
    println(counted([1, 2, 3], seen))
  end
  println("${only_counted([1, 2, 3])}; ${only_counted([])}; ${closed_over([1, 2, 3])()}")
  let sink = Sink {
    append: fn n -> n end,
    extend: fn items -> List.length(items.append(0)) end
  }
  println("${spread([1, 2], sink)}")
  println("${waves(%{0 => [1, 2], 1 => [3], 2 => [3, 0], 3 => []}, 0)}")
  for (a, b) in [(7, 2), (-7, 2), (7, -2), (-7, -2), (9223372036854775807, 10)] do
    println("${remainders(a, b)}")
  end
  println("${remainders(1, 0)}")
end
