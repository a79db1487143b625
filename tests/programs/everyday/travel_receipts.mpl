# Convert a CSV of foreign receipts at the last known rate, and refund them up to a daily cap.
let currencies = ["USD", "GBP", "CHF", "SEK"]

let kinds = ["meal", "hotel", "taxi"]

let daily_caps = %{"meal" => 6000, "hotel" => 14_000, "taxi" => 4500}

type Rates = Map<(String, Int), Int>

fn rates_table() -> String do
  let lines = for n in 0..240 when n / 4 % 7 < 5 do
    "${n / 4},${currencies.get(n % 4)},${7000 + n % 4 * 1500 + n * 37 % 300}"
  end
  lines.join("\n")
end

fn receipt(n :: Int) -> String do
  let amount = "${5 + n * 53 % 120}.${10 + n * 7 % 90}"
  "\"Miller, no. ${n % 23}\",${n / 50 % 60},${kinds.get(n / 2 % 3)},${amount},${currencies.get(n * n / 5 % 4)}"
end

fn number(text :: String) -> Int = text.to_int().unwrap()

fn rate_on(rates :: Rates, currency :: String, day :: Int) -> Int do
  case rates.find((currency, day)) do
    Some(rate) -> rate
    None -> rate_on(rates, currency, day - 1)
  end
end

fn money(cents :: Int) -> String = "${cents / 100}.${"${cents % 100}".pad_start(2, "0")}"

pub fn run(size :: Int) -> String do
  let rates = Csv.parse(rates_table()).unwrap().reduce(%{}, fn rates, row ->
    let [day, currency, rate] = row
    rates.put((currency, number(day)), number(rate))
  end)
  let receipts = Csv.parse((0..size).map(receipt).join("\n")).unwrap()
  let spent = receipts.reduce(%{}, fn spent, row ->
    let [person, day, kind, amount, currency] = row
    let cents = number(amount.replace(".", "")) * rate_on(rates, currency, number(day)) / 10_000
    spent.update((person, day, kind), cents, fn sum -> sum + cents end)
  end)
  let totals = spent.to_list().reduce(%{}, fn (totals, ((person, _, kind), cents)) ->
    let (claimed, refunded) = totals.get_or(person, (0, 0))
    totals.put(person, (claimed + cents, refunded + Math.min(cents, daily_caps.get(kind))))
  end)
  let rows = for (person, (claimed, refunded)) in totals.to_list().sort() do
    [person, money(claimed), money(refunded)]
  end
  Csv.encode(["person", "claimed", "refunded"] :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
