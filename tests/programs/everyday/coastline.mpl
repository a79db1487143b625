# Simplify a coastline for several map scales with the Douglas-Peucker algorithm.
struct Point do
  x :: Float
  y :: Float
end

fn survey(size :: Int) -> List<Point> do
  for n in 0..size do
    let t = n.to_float()
    Point {
      x: t + 3.0 * Math.cos(t / 5.0),
      y: 40.0 * Math.sin(t / 37.0) + 6.0 * Math.sin(t / 4.3) + Math.sin(t * 1.3)
    }
  end
end

fn distance(a :: Point, b :: Point) -> Float do
  let dx = b.x - a.x
  let dy = b.y - a.y
  Math.sqrt(dx * dx + dy * dy)
end

fn offset(point :: Point, a :: Point, b :: Point) -> Float do
  Math.abs((b.x - a.x) * (a.y - point.y) - (a.x - point.x) * (b.y - a.y)) / distance(a, b)
end

fn thin(points :: List<Point>, tolerance :: Float) -> List<Point> do
  if points.length() < 3 do
    return points
  end
  let first = points.head()
  let last = points.last()
  let offsets = points.map(fn point -> offset(point, first, last) end)
  let (index, widest) = offsets.enumerate().max_by(Tuple.second).unwrap()
  if widest <= tolerance do
    [first, last]
  else
    thin(points.take(index + 1), tolerance) ++ thin(points.drop(index), tolerance).tail()
  end
end

fn total_length(points :: List<Point>) -> Float do
  points.zip(points.tail()).map(fn ((a, b)) -> distance(a, b) end).sum()
end

pub fn run(size :: Int) -> String do
  let coast = survey(size)
  let lines = for tolerance in [0.5, 2.0, 10.0] do
    let kept = thin(coast, tolerance)
    "within ${tolerance.format(1)}: ${kept.length()} points, ${total_length(kept).format(2)} km"
  end
  lines.join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
