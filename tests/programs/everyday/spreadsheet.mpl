# Evaluate spreadsheet cells that refer to each other, lazily and with memoization.
type Sheet = Map<String, String>

type Values = Map<String, Int>

fn sheet(size :: Int) -> Sheet do
  let rows = for row in 1..size + 1 do
    let running = if row == 1 do
      "=SUM C1"
    else
      "=SUM C${row} D${row / 2}"
    end
    [
      ("E${row}", "=MAX D${row} D${size + 1 - row} C${row * 7 % size + 1}"),
      ("D${row}", running),
      ("C${row}", "=PRODUCT A${row} B${row}"),
      ("B${row}", "${row * 7919 % 500}"),
      ("A${row}", "${row % 9 + 1}")
    ]
  end
  Map.from_list(rows.flatten())
end

fn apply("=SUM", numbers) = List.sum(numbers)
fn apply("=MAX", numbers) = List.max(numbers).unwrap()
fn apply("=PRODUCT", numbers) = List.reduce(numbers, 1, fn product, n -> product * n end)
fn apply(name, _) = panic("there is no function ${name}")

fn work_out(cells :: Sheet, values :: Values, name :: String) -> Values do
  if values.has_key(name) do
    return values
  end
  let text = cells.get(name)
  if text.starts_with("=") do
    let (function :: references) = text.words()
    let values = references.reduce(values, fn values, other -> work_out(cells, values, other) end)
    values.put(name, apply(function, references.map(fn other -> values.get(other) end)))
  else
    values.put(name, text.to_int().unwrap())
  end
end

pub fn run(size :: Int) -> String do
  let cells = sheet(size)
  let values = cells.keys().reduce(%{}, fn values, name -> work_out(cells, values, name) end)
  (1..size + 1).map(fn row -> "${values.get("E${row}")}" end).join(" ")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
