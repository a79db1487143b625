# A nested map is updated in place only if it is stored back under the same key.
struct Spot do
  x :: Int
  y :: Int
end

fn counted(pairs :: List<(Int, Int)>) do
  pairs.reduce(%{}, fn model, (a, b) ->
    let inner = model.get_or((a, b), %{})
    model.put((a, b), inner.put(inner.size(), a))
  end)
end

fn crossed(pairs :: List<(Int, Int)>) do
  pairs.reduce(%{}, fn model, (a, b) ->
    let inner = model.get_or((a, b), %{})
    model.put((b, a), inner.put(inner.size(), a))
  end)
end

fn walk(seen :: Set<Spot>, _, 0) = seen
fn walk(seen, spot :: Spot, n) = walk(seen.add(spot), %{spot | x: spot.x + 1}, n - 1)

fn main() do
  println("${counted([(1, 2), (2, 1), (1, 2)])}")
  println("${crossed([(1, 2), (2, 1), (1, 2)])}")
  let start = Spot {
    x: 0,
    y: 0
  }
  println("${walk(Set.new(), start, 3).to_list().map(fn spot -> spot.x end)}")
end
