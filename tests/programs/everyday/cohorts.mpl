# Compute the monthly retention of customer cohorts from a CSV of orders.
let months_shown = 6

fn order_line(n :: Int, size :: Int) -> String do
  let month = n * 18 / size
  let customer = (n * 7919 + n * n / 3) % (5 + n / 3)
  let date = "${2023 + month / 12}-${"${month % 12 + 1}".pad_start(2, "0")}-${10 + n % 18}"
  let status = if n % 14 == 5 do
    "refunded"
  else
    "paid"
  end
  "${5000 + n},user${customer}@example.org,${date},${status}"
end

fn month_of(date :: String) -> Int do
  date.slice(0, 4).to_int().unwrap() * 12 + date.slice(5, 7).to_int().unwrap() - 1
end

fn label(month :: Int) -> String = "${month / 12}-${"${month % 12 + 1}".pad_start(2, "0")}"

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    order_line(n, size)
  end
  let text = "order,customer,date,status\n" <> lines.join("\n")
  let visits = for row in Csv.rows(text).unwrap() when row.get("status") == "paid" do
    (row.get("customer"), month_of(row.get("date")))
  end
  let first = visits.reduce(%{}, fn (first, (customer, month)) ->
    first.update(customer, month, fn known -> Math.min(known, month) end)
  end)
  let active = visits.uniq()
    |> List.map(fn ((customer, month)) -> (first.get(customer), month - first.get(customer)) end)
    |> List.frequencies
  let header = ["cohort", "customers"] ++ (1..months_shown + 1).map(fn age -> "month ${age}" end)
  let rows = for cohort in first.values().uniq().sort() do
    let joined = active.get((cohort, 0))
    let shares = for age in 1..months_shown + 1 do
      "${active.get_or((cohort, age), 0) * 100 / joined}%"
    end
    [label(cohort), "${joined}"] ++ shares
  end
  Csv.encode(header :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
