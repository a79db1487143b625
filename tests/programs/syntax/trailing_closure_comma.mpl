fn main() do
  let sum = List.reduce([1, 2], 0) do |total, n,| total + n end
  let twice = List.map([1, 2]) do |n :: Int,| n * 2 end
  let pairs = List.map([(1, 2)]) do |
    (a, b),
  |
    a + b
  end
  println("${sum} ${twice} ${pairs}")
end
