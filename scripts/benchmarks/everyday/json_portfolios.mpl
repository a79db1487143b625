# Read portfolios from JSON, and write the trades that rebalance them as JSON.
let funds = [
  ("WRLD", "shares"),
  ("GOVT", "bonds"),
  ("EMRG", "shares"),
  ("GOLD", "metals"),
  ("CORP", "bonds")
]

let mixes = [
  "{\"shares\": 70, \"bonds\": 25, \"metals\": 5}",
  "{\"shares\": 40, \"bonds\": 50, \"metals\": 10}"
]

struct Holding do
  fund :: String
  kind :: String
  units :: Int
  price :: Int
end deriving(Json)

struct Portfolio do
  owner :: String
  tolerance :: Int?
  target :: Map<String, Int>
  holdings :: List<Holding>
end deriving(Json)

struct Trade do
  fund :: String
  units :: Int
end deriving(Json)

struct Advice do
  owner :: String
  worth :: Int
  trades :: List<Trade>
end deriving(Json)

fn portfolio_text(n :: Int) -> String do
  let holdings = for (k, (fund, kind)) in funds.take(4 + n % 2).enumerate() do
    let amounts = "\"units\": ${10 + (n * 37 + k * k * 53) % 400}, \"price\": ${9000 - k * 1700}"
    "{\"fund\": \"${fund}\", \"kind\": \"${kind}\", ${amounts}}"
  end
  let tolerance = if n % 3 == 0 do
    "\"tolerance\": 10, "
  else
    ""
  end
  "{\"owner\": \"client ${n}\", ${tolerance}\"target\": ${mixes.get(n / 2 % 2)}, \"holdings\": [${holdings.join(", ")}]}"
end

fn worth(holdings :: List<Holding>) -> Int = holdings.map(fn h -> h.units * h.price end).sum()

# An asset class that has drifted too far is rebalanced through its largest holding.
fn advise(portfolio :: Portfolio) -> Advice do
  let total = worth(portfolio.holdings)
  let allowed = total * portfolio.tolerance.unwrap_or(5) / 100
  let kinds = portfolio.holdings.group_by(fn h -> h.kind end)
  let trades = kinds.to_list().filter_map(fn ((kind, holdings)) ->
    let gap = total * portfolio.target.get(kind) / 100 - worth(holdings)
    if Math.abs(gap) > allowed do
      let largest = holdings.max_by(fn h -> h.units * h.price end).unwrap()
      Some(Trade {
        fund: largest.fund,
        units: Math.max(gap / largest.price, -largest.units)
      })
    else
      None
    end
  end)
  Advice {
    owner: portfolio.owner,
    worth: total,
    trades: trades
  }
end

pub fn run(size :: Int) -> String do
  let text = "[${(0..size).map(portfolio_text).join(", ")}]"
  let portfolios :: List<Portfolio> = Json.decode(text).unwrap()
  Json.encode(portfolios.map(advise).filter(fn advice -> not advice.trades.is_empty() end))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
