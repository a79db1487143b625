# Compute book values for a CSV of assets by straight-line or declining-balance depreciation.
let kinds = [("Laptop, 14 inch", 3), ("Van", 6), ("Desk", 13), ("Lathe", 10), ("Shelf \"Max\"", 8)]

let shown_years = [2024, 2025, 2026, 2027, 2028]

type Method do
  Even
  Declining
end

struct Asset do
  number :: String
  name :: String
  bought :: Int
  cost :: Int
  life :: Int
  method :: Method
end

fn register_row(n :: Int) -> List<String> do
  let (name, life) = kinds.get(n % 5)
  let method = if n % 3 == 0 do
    "declining"
  else
    "even"
  end
  ["A-${1000 + n}", name, "${2015 + n * 7 % 12}", "${400 + n * n % 9000}", "${life}", method]
end

fn asset(row :: Map<String, String>) -> Asset do
  let number = fn column -> row.get(column).to_int().unwrap() end
  Asset {
    number: row.get("number"),
    name: row.get("name"),
    bought: number("bought"),
    cost: number("cost"),
    life: number("life"),
    method: if row.get("method") == "declining" do
      Declining
    else
      Even
    end
  }
end

fn write_off(Even, value, years_left) = value / years_left
fn write_off(Declining, value, years_left) = Math.max(value / 4, value / years_left)

# Return the book value at the end of each remaining year.
fn book_values(_, _, 0) = []
fn book_values(method, value, years_left) do
  let rest = value - write_off(method, value, years_left)
  rest :: book_values(method, rest, years_left - 1)
end

fn schedule(asset :: Asset) -> List<Int> do
  let values = book_values(asset.method, asset.cost, asset.life)
  shown_years.map(fn year -> values.at(year - asset.bought).unwrap_or(0) end)
end

pub fn run(size :: Int) -> String do
  let header = ["number", "name", "bought", "cost", "life", "method"]
  let assets = Csv.rows(Csv.encode(header :: (0..size).map(register_row))).unwrap().map(asset)
  let schedules = assets.map(schedule)
  let rows = for (item, values) in assets.zip(schedules) when values.sum() > 0 do
    [item.number, item.name] ++ values.map(Int.to_string)
  end
  let totals = for column in 0..shown_years.length() do
    "${schedules.map(fn values -> values.get(column) end).sum()}"
  end
  let titles = ["number", "name"] ++ shown_years.map(Int.to_string)
  Csv.encode([titles] ++ rows ++ [["total", ""] ++ totals])
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
