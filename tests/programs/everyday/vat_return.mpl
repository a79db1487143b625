# Compute exact quarterly VAT returns from a CSV of gross sales and purchases.
let percents = %{"standard" => 19, "reduced" => 7, "exempt" => 0}

let rates = ["standard", "reduced", "standard", "exempt", "standard"]

let parties = ["Miller & Sons", "\"Baker, Finch and Co\"", "Town Hall", "\"North, Ltd\""]

struct Booking do
  quarter :: Int
  sale :: Bool
  net :: Decimal
  tax :: Decimal
end

fn two_digits(n :: Int) -> String = "${n}".pad_start(2, "0")

fn ledger_line(n :: Int) -> String do
  let date = "2025-${two_digits(1 + n * 5 % 12)}-${two_digits(1 + n % 28)}"
  let side = if n % 7 < 4 do
    "sale"
  else
    "purchase"
  end
  let sign = if n % 31 == 0 do
    "-"
  else
    ""
  end
  let gross = "${sign}${5 + n * n % 1900}.${two_digits(n * 37 % 100)}"
  "${date},${parties.get(n % 4)},${side},${rates.get(n % 5)},${gross}"
end

fn booking(row :: Map<String, String>) -> Booking do
  let month = row.get("date").slice(5, 7).to_int().unwrap()
  let gross = row.get("gross").to_decimal().unwrap()
  let percent = percents.get(row.get("rate"))
  let tax = Decimal.div(gross * Decimal.from(percent), Decimal.from(100 + percent), 2)
  Booking {
    quarter: (month + 2) / 3,
    sale: row.get("side") == "sale",
    net: gross - tax,
    tax: tax
  }
end

fn declaration(quarter :: Int, bookings :: List<Booking>) -> List<String> do
  let (sales, purchases) = bookings.partition(fn b -> b.sale end)
  let turnover = sales.map(fn b -> b.net end).sum()
  let collected = sales.map(fn b -> b.tax end).sum()
  let paid = purchases.map(fn b -> b.tax end).sum()
  "Q${quarter}" :: [turnover, collected, paid, collected - paid].map(fn sum -> sum.format(2) end)
end

pub fn run(size :: Int) -> String do
  let ledger = ("date,party,side,rate,gross" :: (0..size).map(ledger_line)).join("\n")
  let quarters = Csv.rows(ledger).unwrap().map(booking).group_by(fn b -> b.quarter end)
  let rows = for quarter in quarters.keys().sort() do
    declaration(quarter, quarters.get(quarter))
  end
  Csv.encode(["quarter", "turnover", "collected", "paid", "due"] :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
