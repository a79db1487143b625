# Find the cheapest order in which to saw a plank at its marks, with memoization.
type Known = Map<(Int, Int), Int>

fn marks(size :: Int) -> List<Int> do
  (0..size)
    .to_list()
    .reduce([0], fn places, n -> places.append(places.last() + n * 37 % 23 + 1) end)
end

fn cheapest(places :: List<Int>, left :: Int, right :: Int, known :: Known) -> (Int, Known) do
  if right - left < 2 do
    return (0, known)
  end
  case known.find((left, right)) do
    Some(cost) -> (cost, known)
    None ->
      let (costs, known) = Iter.reduce(left + 1..right, ([], known), fn ((costs, known), cut) ->
        let (first, known) = cheapest(places, left, cut, known)
        let (second, known) = cheapest(places, cut, right, known)
        (costs.append(first + second), known)
      end)
      let cost = places.get(right) - places.get(left) + costs.min().unwrap()
      (cost, known.put((left, right), cost))
  end
end

fn from_the_left(places :: List<Int>) -> Int do
  places.take(places.length() - 2).map(fn place -> places.last() - place end).sum()
end

pub fn run(size :: Int) -> String do
  let places = marks(size)
  let (cost, known) = cheapest(places, 0, size, %{})
  "${cost} instead of ${from_the_left(places)}, after ${known.size()} pieces"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
