# Summarize a table of sales by month.
fn table(size :: Int) -> String do
  let rows = for n in 0..size do
    let month = "${n * 7 % 12 + 1}".pad_start(2, "0")
    let day = "${n % 28 + 1}".pad_start(2, "0")
    "2026-${month}-${day},\"Shop ${n % 9}\",${n * 7919 % 10000},${n % 5 + 1}"
  end
  "date,shop,cents,count\n" <> rows.join("\n")
end

fn number(row :: Map<String, String>, column :: String) -> Int do
  row.get(column).to_int().unwrap_or(0)
end

fn by_month(rows :: List<Map<String, String>>) -> Map<String, Int> do
  rows.reduce(%{}, fn totals, row ->
    let month = row.get("date").slice(0, 7)
    let amount = number(row, "cents") * number(row, "count")
    totals.update(month, amount, fn total -> total + amount end)
  end)
end

fn show(month :: String, cents :: Int) -> String do
  let amount = (cents.to_float() / 100.0).format(2)
  "${month.pad_end(10, ".")}${amount.pad_start(12, ".")}"
end

pub fn run(size :: Int) -> String do
  let totals = table(size)
    |> Csv.rows
    |> Result.unwrap
    |> by_month
  let lines = for (month, cents) in totals.to_list().sort() do
    show(month, cents)
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
