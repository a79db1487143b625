fn main() do
  # Each line contains an error.
  let a = Decimal.from(1)
  println("${a / a}")
  println("${a + 1}")
  println("${a + 1.5}")
  println("${a % a}")
  let c :: Decimal = 3
end
