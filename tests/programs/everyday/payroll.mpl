# Compute monthly pay with overtime, commission and tax brackets, totalled by department.
type Contract do
  Salaried(monthly :: Int)
  Hourly(rate :: Int, weeks :: List<Int>)
  Commission(base :: Int, sales :: Int)
end

struct Employee do
  name :: String
  department :: String
  contract :: Contract
end

struct Slip do
  employee :: Employee
  gross :: Int
  tax :: Int
end

fn employee(n :: Int) -> Employee do
  let contract = case n % 3 do
    0 -> Salaried(250_000 + n * 7919 % 600_000)
    1 -> Hourly(1500 + n % 20 * 100, (0..4).map(fn week -> 30 + (n + week * 7) % 20 end))
    _ -> Commission(180_000, n * 104_729 % 9_000_000)
  end
  Employee {
    name: "Employee ${n}",
    department: "Department ${n * 7 % 11}",
    contract: contract
  }
end

fn gross_pay(Salaried(monthly)) = monthly
fn gross_pay(Hourly(rate, weeks)) do
  weeks.map(fn hours -> hours * rate + Math.max(hours - 40, 0) * rate / 2 end).sum()
end
fn gross_pay(Commission(base, sales)) = base + sales * 4 / 100

fn tax_on(gross :: Int) -> Int do
  let brackets = [(100_000, 300_000, 15), (300_000, 600_000, 30), (600_000, 100_000_000, 45)]
  let shares = for (low, high, percent) in brackets when gross > low do
    (Math.min(gross, high) - low) * percent / 100
  end
  shares.sum()
end

fn slip_for(person :: Employee) -> Slip do
  let gross = gross_pay(person.contract)
  Slip {
    employee: person,
    gross: gross,
    tax: tax_on(gross)
  }
end

fn money(cents :: Int) -> String = "${(cents / 100).format(",")}.${(cents % 100).to_string().pad_start(2, "0")}"

pub fn run(size :: Int) -> String do
  let departments = (0..size)
    .map(employee)
    .map(slip_for)
    .group_by(fn slip -> slip.employee.department end)
  let lines = for {name, slips} in departments do
    let gross = slips.map(fn slip -> slip.gross end).sum()
    let tax = slips.map(fn slip -> slip.tax end).sum()
    let best = slips.max_by(fn slip -> slip.gross - slip.tax end).unwrap()
    "${name}: ${money(gross)} gross, ${money(tax)} tax, most to ${best.employee.name}"
  end
  lines.sort().join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
