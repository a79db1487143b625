# A program may define its own variants named `Decimal` and `Random`.
type Number do
  Decimal
  Random
  Fraction(Int)
end deriving(Display)

type Decimals do
  Two(Int)
end

fn main() do
  println("${Decimal} ${Decimal.to_string()} ${Random.to_string()} ${Number.Decimal}")
end
