# Apply payments to each customer's oldest invoices, and list the open balances by age.
struct Invoice do
  customer :: String
  due :: Int
  cents :: Int
end

type Age do
  Current
  Late
  VeryLate
  Doubtful
end

fn age(days) when days <= 0 = Current
fn age(days) when days <= 30 = Late
fn age(days) when days <= 90 = VeryLate
fn age(_) = Doubtful

fn settle(invoices :: List<Invoice>, paid :: Int) -> List<Invoice> do
  case invoices do
    [] -> []
    oldest :: rest when oldest.cents <= paid -> settle(rest, paid - oldest.cents)
    oldest :: rest -> %{oldest | cents: oldest.cents - paid} :: rest
  end
end

pub fn run(size :: Int) -> String do
  let today = 180
  let customers = size / 12 + 1
  let invoices = for n in 0..size do
    Invoice {
      customer: "Customer ${n * 7 % customers}",
      due: n * 53 % 210,
      cents: 2000 + n * 7919 % 90000
    }
  end
  let payments = for n in 0..size / 2 do
    ("Customer ${n * n % customers}", 1000 + n * 4409 % 60000)
  end
  let paid = payments.reduce(%{}, fn (sums, (customer, cents)) ->
    sums.update(customer, cents, fn sum -> sum + cents end)
  end)
  let by_customer = invoices.group_by(fn invoice -> invoice.customer end)
  let open = by_customer
    .to_list()
    .flat_map(fn ((customer, own)) ->
      settle(own.sort_by(fn invoice -> invoice.due end), paid.get_or(customer, 0))
    end)
  let owed = open.reduce(%{}, fn sums, invoice ->
    let key = (invoice.customer, age(today - invoice.due))
    sums.put(key, sums.get_or(key, 0) + invoice.cents)
  end)
  let ranked = by_customer.keys().sort_by(fn name -> (-owed.get_or((name, Doubtful), 0), name) end)
  let lines = for name in ranked do
    let columns = for bucket in [Current, Late, VeryLate, Doubtful] do
      owed.get_or((name, bucket), 0).format(",").pad_start(12)
    end
    name.pad_end(16) <> columns.join("")
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
