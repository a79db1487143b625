# A call with one argument per field must not be mistaken for a struct literal in `reduce`.
struct Span do
  low :: Int
  high :: Int
end

fn around(middle, reach) = Span {
  low: middle - reach,
  high: middle + reach
}

fn main() do
  println("${[1, 2].reduce(around(10, 3), fn span, n -> %{span | high: span.high + n} end)}")
end
