# Read orders from JSON, and write the large ones back with a discount.
struct Item do
  name :: String
  cents :: Int
  count :: Int
end deriving(Json)

struct Order do
  id :: Int
  customer :: String
  items :: List<Item>
end deriving(Json)

fn orders(size :: Int) -> String do
  let texts = for n in 0..size do
    let items = for i in 0..n % 4 + 1 do
      "{\"name\": \"thing ${i}\", \"cents\": ${n * 7919 % 5000}, \"count\": ${i + 1}}"
    end
    "{\"id\": ${n}, \"customer\": \"customer ${n % 50}\", \"items\": [${items.join(", ")}]}"
  end
  "[${texts.join(", ")}]"
end

fn total(order :: Order) -> Int do
  order.items.map(fn item -> item.cents * item.count end).sum()
end

fn discounted(order :: Order) -> Order do
  let items = order.items.map(fn item -> %{item | cents: item.cents * 9 / 10} end)
  %{order | items: items}
end

pub fn run(size :: Int) -> String do
  let read :: List<Order> = Json.decode(orders(size)).unwrap()
  let large = read.filter(fn order -> total(order) > 10000 end).map(discounted)
  "${large.map(total).sum()} ${Json.encode(large)}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
