# A misspelt `deriving` is the only error. Uses of the derived traits are accepted.
struct Point do
  x :: Int
end derivng(Json, Eq)

type Token do
  Eof
  Number(Int)
end implements(Eq, Json)

struct Cell do
  x :: Int
end
Deriving(Json)

struct Bare do
  x :: Int
end deriving Json

fn main() do
  println(Json.encode(Point { x: 1 }))
  println(Json.encode(Number(1)) <> Json.encode(Cell { x: 1 }))
  println("${Point { x: 1 } == Point { x: 2 }} ${Point.from_json("{}")}")
end
