# Pivot a CSV of daily rainfall into a CSV table of stations by months.
struct Reading do
  station :: String
  month :: String
  millimetres :: Float
end

fn two_digits(n :: Int) -> String = n.to_string().pad_start(2, "0")

fn source(size :: Int) -> String do
  let lines = for n in 0..size do
    let station = "\"${["Hill", "Lake", "Port", "Moor"].get(n % 4)}, gauge ${n % 5}\""
    let date = "2024-${two_digits(n / 7 % 12 + 1)}-${two_digits(n % 28 + 1)}"
    let amount = if n % 19 == 3 do
      "n/a"
    else
      "${n * 37 % 23}.${n % 10}"
    end
    "${station},${date},${amount}"
  end
  "station,date,mm\n" <> lines.join("\n")
end

fn reading(row :: Map<String, String>) -> Reading? do
  Some(Reading {
    station: row.get("station"),
    month: row.get("date").slice(0, 7),
    millimetres: row.get("mm").to_float()?
  })
end

pub fn run(size :: Int) -> String do
  let readings = Csv.rows(source(size)).unwrap().filter_map(reading)
  let totals = readings.reduce(%{}, fn (totals, r) ->
    totals.update((r.station, r.month), r.millimetres, fn sum -> sum + r.millimetres end)
  end)
  let stations = readings.map(fn r -> r.station end).uniq().sort()
  let months = readings.map(fn r -> r.month end).uniq().sort()
  let rows = for station in stations do
    let amounts = months.map(fn month -> totals.get_or((station, month), 0.0) end)
    station :: amounts.append(amounts.sum()).map(fn amount -> amount.format(1) end)
  end
  let header = "station" :: months.append("year")
  Csv.encode(header :: rows)
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
