struct Point do
  x :: Int
end

fn main() do
  case Point { x: 2 } do
    Point { x: 1, x: 2 } -> println("both")
    _ -> println("other")
  end
end
