# Group points into five clusters with k-means.
struct Point do
  x :: Float
  y :: Float
end

fn sample(n :: Int) -> Point do
  let angle = n.to_float() * 2.4
  let radius = (n * 7919 % 100).to_float() / 30.0
  Point {
    x: (n % 3).to_float() * 4.0 + radius * Math.cos(angle),
    y: (n % 2).to_float() * 5.0 + radius * Math.sin(angle)
  }
end

fn squared_distance(a :: Point, b :: Point) -> Float do
  let dx = a.x - b.x
  let dy = a.y - b.y
  dx * dx + dy * dy
end

fn middle(points :: List<Point>) -> Point do
  let count = points.length().to_float()
  Point {
    x: points.map(fn point -> point.x end).sum() / count,
    y: points.map(fn point -> point.y end).sum() / count
  }
end

fn gather(points :: List<Point>, centres :: List<Point>) -> List<List<Point>> do
  let numbers = (0..centres.length()).to_list()
  points
    |> List.group_by(fn point ->
      numbers.min_by(fn i -> squared_distance(point, centres.get(i)) end).unwrap()
    end)
    |> Map.values
end

pub fn run(size :: Int) -> String do
  let points = (0..size).map(sample)
  let centres = Iter.reduce(0..6, points.take(5), fn centres, _ ->
    gather(points, centres).map(middle)
  end)
  let lines = for group in gather(points, centres) do
    let centre = middle(group)
    "${group.length()} round ${centre.x.format(3)} ${centre.y.format(3)}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
