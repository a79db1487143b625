# Join a table of invoices with a table of payments, and list the discrepancies.
fn invoices(size :: Int) -> String do
  let lines = for n in 0..size do
    "INV-${n},\"Firm ${n % 40}, Ltd\",${1000 + n * 7919 % 9000}"
  end
  "number,customer,cents\n" <> lines.join("\n")
end

fn payments(size :: Int) -> String do
  let lines = for n in 0..size when n % 7 != 0 do
    let number = if n % 11 == 0 do
      n - 1
    else
      n
    end
    let discount = if n % 5 == 0 do
      150
    else
      0
    end
    "2026-03-${n % 18 + 10},inv-${number},${1000 + n * 7919 % 9000 - discount}"
  end
  "date,reference,cents\n" <> lines.join("\n")
end

fn cents(row :: Map<String, String>) -> Int = row.get("cents").to_int().unwrap()

fn verdict(_, 0) = Some("unpaid")
fn verdict(due, paid) when paid < due = Some("short")
fn verdict(due, paid) when paid > due = Some("overpaid")
fn verdict(_, _) = None

pub fn run(size :: Int) -> String do
  let received = Csv.rows(payments(size)).unwrap().reduce(%{}, fn sums, row ->
    let amount = cents(row)
    sums.update(row.get("reference").to_upper(), amount, fn sum -> sum + amount end)
  end)
  let open = Csv.rows(invoices(size)).unwrap().filter_map(fn row ->
    let due = cents(row)
    let paid = received.get_or(row.get("number"), 0)
    verdict(due, paid)
      .map(fn state -> [row.get("number"), row.get("customer"), state, "${due - paid}"] end)
  end)
  Csv.encode(["number", "customer", "state", "open"] :: open)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
