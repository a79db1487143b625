# Match buy and sell orders on a stock exchange by price-time priority.
struct Order do
  id :: Int
  buys :: Bool
  price :: Int
  shares :: Int
end

# The resting orders on one side of the book, keyed by price.
type Side = Map<Int, List<Order>>

fn order(n :: Int) -> Order do
  Order {
    id: n,
    buys: n * n % 7 < 2 or n % 11 == 3,
    price: 95 + n * 7919 % 13 + n / 100 % 4,
    shares: 10 + n * 37 % 90
  }
end

fn best_price(order :: Order, others :: Side) -> Int? do
  let best = if order.buys do
    others.keys().min()?
  else
    others.keys().max()?
  end
  let crosses = if order.buys do
    best <= order.price
  else
    best >= order.price
  end
  if crosses do
    Some(best)
  else
    None
  end
end

fn place(order :: Order, own :: Side, others :: Side, trades :: List<String>) -> (Side, Side, List<String>) do
  if order.shares == 0 do
    return (own, others, trades)
  end
  case best_price(order, others) do
    None -> (own.update(order.price, [order], fn level -> level.append(order) end), others, trades)
    Some(price) ->
      let (oldest :: rest) = others.get(price)
      let shares = Math.min(order.shares, oldest.shares)
      let level = if shares == oldest.shares do
        rest
      else
        %{oldest | shares: oldest.shares - shares} :: rest
      end
      let others = if level.is_empty() do
        others.delete(price)
      else
        others.put(price, level)
      end
      let trade = "${order.id} with ${oldest.id}: ${shares} at ${price}"
      place(%{order | shares: order.shares - shares}, own, others, trades.append(trade))
  end
end

fn depth(side :: Side) -> Int = side.values().flatten().map(fn o -> o.shares end).sum()

pub fn run(size :: Int) -> String do
  let orders = (0..size).to_list().map(order)
  let (bids, asks, trades) = orders.reduce((%{}, %{}, []), fn ((bids, asks, trades), next) ->
    if next.buys do
      place(next, bids, asks, trades)
    else
      let (asks, bids, trades) = place(next, asks, bids, trades)
      (bids, asks, trades)
    end
  end)
  trades.append("${depth(bids)} shares wanted, ${depth(asks)} on offer").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
