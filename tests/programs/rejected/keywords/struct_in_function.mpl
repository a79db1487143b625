fn main() do
  strcut Point do
    x :: Int
  end
  println("${Point { x: 1 }.x}")
end
