# A misspelt trait is treated as the intended one, so the error is reported only once.
struct Point do
  x :: Int
end deriving(Jsn, Eq)

fn main() do
  println(Json.encode(Point { x: 1 }))
  println(Json.encode([Point { x: 1 }]))
end
