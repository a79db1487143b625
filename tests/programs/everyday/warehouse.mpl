# Track stock by depot and article as goods are received, shipped and transferred.
struct Slot do
  depot :: String
  article :: Int
end

type Movement do
  Received(Slot, Int)
  Shipped(Slot, Int)
  Moved(Slot, String, Int)
end

type Stock = Map<Slot, Int>

fn movement(n :: Int) -> Movement do
  let depots = ["north", "south", "west"]
  let slot = Slot {
    depot: depots.get(n % 3),
    article: n * 7919 % 41
  }
  case n % 5 do
    0 | 1 -> Received(slot, n % 17 + 5)
    2 | 3 -> Shipped(slot, n % 19 + 1)
    _ -> Moved(slot, depots.get((n + 1) % 3), n % 7 + 1)
  end
end

fn put_in(stock :: Stock, slot :: Slot, count :: Int) -> Stock do
  stock.update(slot, count, fn held -> held + count end)
end

fn take_out(stock :: Stock, slot :: Slot, count :: Int) -> Stock? do
  let held = stock.get_or(slot, 0)
  if held >= count do
    Some(stock.put(slot, held - count))
  else
    None
  end
end

fn book(stock :: Stock, change :: Movement) -> Stock? do
  case change do
    Received(slot, count) -> Some(put_in(stock, slot, count))
    Shipped(slot, count) -> take_out(stock, slot, count)
    Moved(slot, depot, count) -> Some(
      put_in(take_out(stock, slot, count)?, %{slot | depot: depot}, count)
    )
  end
end

pub fn run(size :: Int) -> String do
  let (stock, refused) = (0..size).map(movement).reduce((%{}, 0), fn ((stock, refused), change) ->
    case book(stock, change) do
      Some(booked) -> (booked, refused)
      None -> (stock, refused + 1)
    end
  end)
  let low = for (slot, count) in stock.to_list().sort() when count < 15 do
    "${slot.depot}/${slot.article}: ${count}"
  end
  "${stock.values().sum()} in stock, ${refused} refused, low: ${low.join(", ")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
