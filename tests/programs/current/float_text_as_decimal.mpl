# The text of any finite Float is a Decimal, even if it has an exponent.

struct Price do
  amount :: Decimal
end deriving(Row)

fn main() do
  for x in [6.0, 0.00005, -1.5e-7, 1.0e16, 1.25e20] do
    let text = "${x}"
    let changes = Changeset.cast_with_types(%{}, %{"amount" => text}, [:amount], ["amount:NUMERIC"])
    let price = Price.from_row(%{"amount" => text})?
    println(
      "${text} ${text.to_decimal()} ${price.amount} ${Changeset.get_change(changes, :amount)}"
    )
  end
  println("${"${5.0e-324}".to_decimal().map(Decimal.to_float)} ${" 1.5e-7 ".to_decimal()}")
  # Another exponent could represent billions of digits, or digits that a Float loses.
  let others = [
    "1e5",
    "1.0e5",
    "1.0e999999999",
    "1.0e-999",
    "1.00000000000000000001e20",
    "inf",
    "NaN"
  ]
  println("${others.filter_map(String.to_decimal)}")
  Ok(())
end
