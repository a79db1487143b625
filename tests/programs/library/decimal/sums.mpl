# Decimal sums, including the empty sum, and the generic numeric functions.
fn dec(text :: String) -> Decimal = text.to_decimal().expect("a number")

fn total(numbers) = numbers.sum()

fn lazily<T>(numbers :: List<T>) -> T where T: Number = Iter.sum(numbers)

fn at(prices, key) = Map.get(prices, key)

fn main() do
  let prices = [dec("1.10"), dec("2.20"), dec("-0.05")]
  let none :: List<Decimal> = []
  println("${prices.sum()} ${Iter.sum(Iter.from(prices))} ${total(prices)} ${lazily(prices)}")
  println(
    "${none.sum() + dec("0.5")} ${Iter.sum(none) == dec("0")} ${total(none) + dec("1.5")} ${lazily(none).round(1)}"
  )
  println("${[prices, none].map(List.sum)} ${[1.5, 2.0].sum()} ${total([1, 2])} ${lazily([0.5])}")
  println(
    "${Math.max(dec("1.5"), dec("1.25"))} ${Math.min(dec("1.5"), dec("1.25"))} ${Math.abs(dec("-0.50"))} ${Math.abs(dec("0.0"))}"
  )
  println("${Math.clamp(dec("7"), dec("0"), dec("5.5"))}")
  println("${at(%{"tea" => dec("4.50")}, "tea")} ${at(%{"tea" => 4}, "tea")}")
  println("${at(%{"tea" => dec("4.50")}, "milk")}")
end
