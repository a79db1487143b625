# Replay the JSON events of a web shop, and write the abandoned carts as JSON.
struct Event do
  user :: String
  action :: String
  sku :: String?
  count :: Int?
end deriving(Json)

struct Reminder do
  user :: String
  items :: Map<String, Int>
  pieces :: Int
end deriving(Json)

type Carts = Map<String, Map<String, Int>>

fn event_text(n :: Int, users :: Int) -> String do
  let user = "\"user\": \"u${(n * 31 + n / 7) % users}\""
  let sku = "\"sku\": \"A-${(n * n + n / 3) % 12}\""
  case n % 11 do
    0 -> "{${user}, \"action\": \"checkout\"}"
    3 | 7 -> "{${user}, \"action\": \"remove\", ${sku}}"
    5 -> "{${user}, \"action\": \"view\", ${sku}}"
    _ -> "{${user}, \"action\": \"add\", ${sku}, \"count\": ${1 + n % 3}}"
  end
end

fn apply(carts :: Carts, event :: Event) -> Carts do
  let cart = carts.get_or(event.user, %{})
  case (event.action, event.sku, event.count) do
    ("add", Some(sku), Some(count)) -> carts.put(
      event.user,
      cart.put(sku, cart.get_or(sku, 0) + count)
    )
    ("remove", Some(sku), _) -> carts.put(event.user, cart.delete(sku))
    ("checkout", _, _) -> carts.delete(event.user)
    _ -> carts
  end
end

pub fn run(size :: Int) -> String do
  let texts = for n in 0..size do
    event_text(n, 2 + size / 10)
  end
  let events :: List<Event> = Json.decode("[${texts.join(",\n")}]").unwrap()
  let reminders = for {user, cart} in events.reduce(%{}, apply) when not cart.is_empty() do
    Reminder {
      user: user,
      items: cart,
      pieces: cart.values().sum()
    }
  end
  Json.encode(reminders.sort_by(fn r -> (-r.pieces, r.user) end))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
