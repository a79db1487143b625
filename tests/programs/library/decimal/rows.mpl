# A Decimal column, such as one for prices.
struct Tea do
  name :: String
  price :: Decimal
  tax :: Decimal?
end deriving(Row)

fn main() do
  println("${Tea.from_row(%{"name" => "Oolong", "price" => " 12.50 ", "tax" => "0.88"})}")
  println("${Tea.from_row(%{"name" => "Mint", "price" => "3", "tax" => ""})}")
  println("${Tea.from_row(%{"name" => "Rose", "price" => "cheap"})}")
  for row in Csv.rows("name,price\nOolong,12.50\nMint,3.05\n").unwrap() do
    println("${Tea.from_row(row).unwrap().price + Decimal.from(1)}")
  end
end
