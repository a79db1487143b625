# Find the nearest shop to each of many homes with a k-d tree.
struct Point do
  x :: Float
  y :: Float
end

type Tree do
  Empty
  Split(Tree, Point, Tree)
end

fn coordinate(point :: Point, depth :: Int) -> Float do
  if depth % 2 == 0 do
    point.x
  else
    point.y
  end
end

fn build(points :: List<Point>, depth :: Int) -> Tree do
  if points.is_empty() do
    return Empty
  end
  let sorted = points.sort_by(fn point -> coordinate(point, depth) end)
  let middle = sorted.length() / 2
  Split(
    build(sorted.take(middle), depth + 1),
    sorted.get(middle),
    build(sorted.drop(middle + 1), depth + 1)
  )
end

fn distance(a :: Point, b :: Point) -> Float do
  let (dx, dy) = (a.x - b.x, a.y - b.y)
  Math.sqrt(dx * dx + dy * dy)
end

fn nearest(tree :: Tree, home :: Point, depth :: Int, best :: Float) -> Float do
  case tree do
    Empty -> best
    Split(low, shop, high) ->
      let gap = coordinate(home, depth) - coordinate(shop, depth)
      let (near, far) = if gap < 0.0 do
        (low, high)
      else
        (high, low)
      end
      let found = nearest(near, home, depth + 1, Math.min(best, distance(home, shop)))
      if Math.abs(gap) < found do
        nearest(far, home, depth + 1, found)
      else
        found
      end
  end
end

fn scatter(count :: Int, seed :: Int) -> List<Point> do
  for n in 0..count do
    Point {
      x: ((n + seed) * 7919 % 1009).to_float() / 10.0,
      y: ((n * n + seed) * 613 % 997).to_float() / 10.0
    }
  end
end

pub fn run(size :: Int) -> String do
  let shops = build(scatter(size, 1), 0)
  let ways = scatter(size * 2, 500).map(fn home -> nearest(shops, home, 0, 1000.0) end)
  let mean = ways.sum() / ways.length().to_float()
  let remote = ways.count(fn way -> way > 5.0 end)
  "mean ${mean.format(3)} km, worst ${ways.max().unwrap().format(3)} km, ${remote} remote"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
