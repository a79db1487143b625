import Shapes

struct Line do
  length :: Int
end

type Lines = List<Line>

impl Display for Point do
  fn to_string(self) = "point"
end

impl From<Point> for String do
  fn from(_point) = "point"
end

impl Debug for Lines do
  fn inspect(self) = "lines"
end

impl Eq for Option do
  fn eq(self, _other) = true
end

# This module defines a type of each of these.
impl From<Line> for Point do
  fn from(line) = Point { x: line.length }
end

impl From<Lines> for String do
  fn from(_lines) = "lines"
end

fn main() = println("${[Point { x: 1 }]} ${Set.from_list([Some(1)])}")
