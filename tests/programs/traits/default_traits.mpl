# A clause that lists only data formats keeps the default traits, unless an impl replaces them.

struct Point do
  x :: Int
end deriving(Json, Row, Schema)

type Shape<T> do
  Dot
  Box(T)
end deriving(Json)

struct Tag do
  text :: String
end deriving(Json)

type Label = Tag

impl Eq for Label do
  fn eq(self, other) = self.text.to_lower() == other.text.to_lower()
end

struct Rank do
  n :: Int
end deriving(Row)

impl Ord for Rank do
  fn lt(self, other) = self.n > other.n
end

impl Debug for Rank do
  fn inspect(self) = "rank ${self.n}"
end

# A field without an order is an error only if the program compares two values.
struct Scores do
  by_name :: Map<String, Float>
end deriving(Json)

fn main() do
  let points = [Point { x: 2 }, Point { x: 1 }, Point { x: 2 }]
  println("${points.sort()} ${Set.from_list(points).size()} ${Json.encode(points[0])}")
  println("${Box(1) == Box(1)} ${Dot < Box(1)} ${Box("a")}")
  println("${Tag { text: "A" } == Tag { text: "a" }} ${Tag { text: "A" }}")
  println("${[Rank { n: 1 }, Rank { n: 2 }].sort()} ${Rank { n: 1 } == Rank { n: 1 }}")
  println("${Scores { by_name: %{"a" => 1.5} } == Scores { by_name: %{"a" => 1.5} }}")
end
