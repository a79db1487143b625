struct Point do
  x :: Int
  y :: Int
end

fn say(n) do
  println("value ${n}")
  n
end

fn moved(point) = %{point | y: say(1), y: say(2)}

fn main() do
  let origin = Point {
    x: 0,
    y: 0
  }
  let point = moved(%{origin | x: say(2), x: say(3)})
  let Point { x: a, x: b } = point
  case point do
    Point { x: 2, x: e } -> println("two ${e}")
    Point { x: e, x: 4 | 5 } -> println("more ${e}")
    Point { y: c, y: d } -> println("${a} ${b} ${c} ${d}")
  end
end
