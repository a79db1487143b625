# Read CSV rows into structs and write CSV.
struct Payment do
  id :: Int
  payee :: String
  amount :: Float
end deriving(Row)

fn run(n :: Int) -> String ! String do
  let text = Csv.encode(["id", "payee", "amount"] :: (for i in 0..n do
    ["${i}", "Shop, no. ${i % 40}", "${i % 90}.5"]
  end))
  let payments = for row in Csv.rows(text)? do
    Payment.from_row(row)?
  end
  Ok("${payments.length()} ${payments.map(fn p -> p.amount end).sum().format(1)}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
