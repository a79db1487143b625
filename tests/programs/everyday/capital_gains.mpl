# Compute a portfolio's capital gains by year and holding term, selling shares in FIFO order.
struct Trade do
  day :: Int
  symbol :: String
  shares :: Int
  cents :: Int
end

type Term do
  Long
  Short
end deriving(Eq, Ord, Hash, Display)

type Gains = Map<(Int, Term), Int>

type Holdings = Map<String, List<Trade>>

fn trades(size :: Int) -> List<Trade> do
  let symbols = ["ACME", "BOLT", "CORE", "DUNE", "ECHO", "FERN", "GLOW"]
  for n in 0..size do
    let shares = if n % 5 < 3 do
      10 + n * 13 % 40
    else
      -(12 + n * 17 % 50)
    end
    Trade {
      day: n,
      symbol: symbols.get(n % 7),
      shares: shares,
      cents: 2000 + n + n * 7919 % 700
    }
  end
end

fn sell(lots :: List<Trade>, sale :: Trade, wanted :: Int, gains :: Gains) -> (List<Trade>, Gains) do
  case lots do
    oldest :: rest when wanted > 0 ->
      let sold = Math.min(wanted, oldest.shares)
      let gain = sold * (sale.cents - oldest.cents)
      let term = if sale.day - oldest.day > 365 do
        Long
      else
        Short
      end
      let booked = gains.update((sale.day / 365, term), gain, fn sum -> sum + gain end)
      if sold < oldest.shares do
        (%{oldest | shares: oldest.shares - sold} :: rest, booked)
      else
        sell(rest, sale, wanted - sold, booked)
      end
    _ -> (lots, gains)
  end
end

fn book((holdings, gains) :: (Holdings, Gains), trade :: Trade) -> (Holdings, Gains) do
  let lots = holdings.get_or(trade.symbol, [])
  if trade.shares > 0 do
    (holdings.put(trade.symbol, lots.append(trade)), gains)
  else
    let (left, booked) = sell(lots, trade, -trade.shares, gains)
    (holdings.put(trade.symbol, left), booked)
  end
end

pub fn run(size :: Int) -> String do
  let (holdings, gains) = trades(size).reduce((%{}, %{}), book)
  let held = holdings.values().flatten().map(fn lot -> lot.shares end).sum()
  let lines = for ((year, term), cents) in gains.to_list().sort() do
    "${2000 + year} ${term}: ${cents.format(",")}"
  end
  "${held} shares held\n${lines.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
