# Split a till journal into receipts, validate them, and print them in two columns.
let width = 32

let goods = [
  "Wholemeal bread",
  "Milk 1 l",
  "Free-range eggs, box of twelve, large",
  "Apples",
  "Ground coffee",
  "Washing-up liquid",
  "Cheddar"
]

let cut = "\n--- cut ---\n"

fn money(cents :: Int) -> String = "${cents / 100}.${"${cents % 100}".pad_start(2, "0")}"

fn priced(text :: String, cents :: Int) -> String do
  text.slice(0, width - 9).pad_end(width - 8) <> money(cents).pad_start(8)
end

fn receipt(n :: Int) -> String do
  let items = (0..2 + n * n % 7).map(fn k ->
    (goods.get((n + k * 3) % 7), 59 + (n * 37 + k * 211) % 840)
  end)
  let total = items.map(Tuple.second).sum() + if n % 41 == 7 do
    100
  else
    0
  end
  let payment = if n % 3 == 0 do
    "CASH"
  else
    "CARD 4929${100000000000 + n * 7919}"
  end
  let lines = items.map(fn ((name, cents)) -> priced(name, cents) end)
  ("CORNER SHOP, receipt ${n}" :: lines ++ ["=".repeat(width), priced("TOTAL", total), payment]).join(
    "\n"
  )
end

fn amount(line :: String) -> Int = line.slice(width - 8, width).replace(".", "").to_int().unwrap()

fn adds_up(text :: String) -> Bool do
  let (items, footer) = text.split_once("\n${"=".repeat(width)}\n").unwrap()
  items.lines().tail().map(amount).sum() == amount(footer.lines().head())
end

fn abreast(pair :: List<String>) -> String do
  let left = pair.head().lines()
  let right = pair.at(1).unwrap_or("").lines()
  let rows = for row in 0..Math.max(left.length(), right.length()) do
    "${left.at(row).unwrap_or("").pad_end(width)} | ${right.at(row).unwrap_or("")}".trim_end()
  end
  rows.join("\n")
end

pub fn run(size :: Int) -> String do
  let journal = (0..size).map(receipt).join(cut)
  let masked = Regex.replace_with(~r/CARD \d{12}(\d{4})/, journal, fn found ->
    "CARD ending ${found.get(1)}"
  end)
  let receipts = masked.split(cut)
  let wrong = for text in receipts when not adds_up(text) do
    text.lines().head()
  end
  let archive = receipts.chunk(2).map(abreast).join("\n${"-".repeat(2 * width + 3)}\n")
  let counts = "${archive.length()} characters, ${archive.count("\n") + 1} lines, ${archive.count("CARD")} by card"
  ([archive.slice(0, 900), counts] ++ wrong).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
