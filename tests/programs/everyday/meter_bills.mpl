# Compute electricity bills from a CSV of meter readings with a tiered tariff.
struct Reading do
  meter :: String
  address :: String
  month :: Int
  kwh :: Int
end

fn export(size :: Int) -> String do
  let lines = for n in 0..size * 12 do
    let (meter, month) = (n % size, n / size * 5 % 12)
    let kwh = if n % 53 == 7 do
      "unread"
    else
      "${month * (150 + meter * 37 % 300) + n % 90}"
    end
    "M${meter},\"${meter % 80 + 1}, Mill Road\",${month + 1},${kwh}"
  end
  ("meter,address,month,kwh" :: lines).join("\n")
end

fn reading(row :: Map<String, String>) -> Reading? do
  Some(Reading {
    meter: row.get("meter"),
    address: row.get("address"),
    month: row.get("month").to_int()?,
    kwh: row.get("kwh").to_int()?
  })
end

fn cents(kwh) when kwh <= 100 = kwh * 22
fn cents(kwh) when kwh <= 300 = 2200 + (kwh - 100) * 28
fn cents(kwh) = 7800 + (kwh - 300) * 35

fn bill(meter :: String, readings :: List<Reading>) -> List<String> do
  let ordered = readings.sort_by(fn r -> (r.month, r.kwh) end)
  let used = for (earlier, later) in ordered.zip(ordered.tail()) do
    later.kwh - earlier.kwh
  end
  let peak = used.max().unwrap_or(0)
  [meter, ordered.head().address, "${used.sum()}", "${peak}", "${used.map(cents).sum()}"]
end

pub fn run(size :: Int) -> String do
  let by_meter = Csv.rows(export(size)).unwrap()
    |> List.filter_map(reading)
    |> List.group_by(fn r -> r.meter end)
  let bills = for {meter, readings} in by_meter do
    bill(meter, readings)
  end
  Csv.encode(["meter", "address", "kwh", "peak", "cents"] :: bills)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
