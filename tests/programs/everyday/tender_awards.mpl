# Rank the bids for each lot of a tender by validity, score, price, delivery and arrival time.
let firms = "Acorn Birch Cedar Delta Ember Flint Grove Heath Ivory Juno Kite".words()

let sections = ["roads", "cleaning", "catering", "printing"]

struct Bid do
  lot :: (String, Int)
  firm :: String
  price :: Int
  quality :: Int
  weeks :: Int
  received :: Int
  complete :: Bool
end

struct Award do
  bid :: Bid
  runner_up :: String
  premium :: Int
end

fn bid(n :: Int) -> Bid do
  let lot = n / 9
  Bid {
    lot: (sections.get(lot % 4), lot * 37 % 1009),
    firm: firms.get((n + lot * lot) % 11),
    price: 20000 + lot % 13 * 1000 + n * n % 7 * 500,
    quality: 20 + n * 11 % 5 * 5,
    weeks: 4 + n * 5 % 3,
    received: n * 7919 % 10007,
    complete: n % 10 != 3
  }
end

fn award(bids :: List<Bid>) -> Award do
  let lowest = bids.map(fn b -> b.price end).min().unwrap()
  let ranked = bids.sort_by(fn b ->
    let score = b.quality + 60 * lowest / b.price
    let flawed = if b.complete do
      0
    else
      1
    end
    (flawed, -score, b.price, b.weeks, b.received)
  end)
  let best = ranked.head()
  Award {
    bid: best,
    runner_up: ranked.at(1).map(fn b -> b.firm end).unwrap_or("nobody"),
    premium: best.price - lowest
  }
end

fn notice(a :: Award) -> String do
  let (section, number) = a.bid.lot
  "${section} ${number}: ${a.bid.firm} for ${a.bid.price} (+${a.premium}), before ${a.runner_up}"
end

pub fn run(size :: Int) -> String do
  let awards = (0..size).map(bid).group_by(fn b -> b.lot end).values().map(award)
  let notices = awards
    .sort_by(fn a -> (Tuple.first(a.bid.lot), -a.premium, Tuple.second(a.bid.lot)) end)
    .map(notice)
  let winners = for {firm, won} in awards.group_by(fn a -> a.bid.firm end) do
    (firm, won.length(), won.map(fn a -> a.bid.price end).sum())
  end
  let table = winners
    |> List.sort_by(fn ((firm, lots, value)) -> (-lots, -value, firm) end)
    |> List.map(fn ((firm, lots, value)) -> "${firm}: ${lots} lots worth ${value.format(",")}" end)
  (notices ++ table).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
