# The brace of a struct pattern is not a mistaken `do`.
struct Point do
  x :: Int
end

fn left(Point { x }) = x

fn main() do
  let a = )
end
