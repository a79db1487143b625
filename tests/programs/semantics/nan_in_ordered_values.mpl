# No ordering operator holds if a NaN decides the comparison.
struct Reading do
  day :: Int
  value :: Float
end

struct Task do
  priority :: Int
  name :: String
end deriving(Eq)

impl Ord for Task do
  fn lt(self, other) = self.priority < other.priority
end

fn all(a, b) = [a < b, a <= b, a > b, a >= b]

fn main() do
  let nan = 0.0 / 0.0
  let bad = Reading {
    day: 1,
    value: nan
  }
  let good = Reading {
    day: 1,
    value: 1.0
  }
  println("${[bad <= good, bad >= good, good <= bad, bad <= bad]}")
  println("${[(1, nan) <= (1, 2.0), [nan] >= [1.0], Some(nan) <= Some(nan), [[nan]] <= [[nan]]]}")
  println("${all(bad, good)} ${all(good, good)} ${all(bad, Reading { day: 2, value: nan })}")
  println("${compare(bad, good)}")
  # A written `lt` can tie values that are not equal.
  println("${all([Task { priority: 1, name: "a" }], [Task { priority: 1, name: "b" }])}")
end
