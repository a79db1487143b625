# Allocate a JSON cloud bill to teams by tag, share untagged costs, and write JSON statements.
let products = [("compute", 9), ("storage", 2), ("database", 21), ("traffic", 5)]

let teams = ["shop", "search", "data", "mobile", "support", "platform", "finance"]

struct Usage do
  hours :: Int
  cents_per_hour :: Int
end deriving(Json)

struct Item do
  resource :: String
  product :: String
  usage :: Usage
  credit :: Int?
  tags :: Map<String, String>
end deriving(Json)

struct Statement do
  team :: String
  products :: Map<String, Int>
  dearest :: List<String>
  shared :: Int
  total :: Int
end deriving(Json)

fn item_json(n :: Int) do
  let (product, price) = products.get(n % 4)
  let tags = if n % 9 == 0 do
    %{"stage" => "test"}
  else
    %{"stage" => "live", "team" => teams.get(n * 3 % 7)}
  end
  let credit = if n % 6 == 0 do
    Some(n % 40)
  else
    None
  end
  json {
    resource: "${product}-${n}",
    product: product,
    usage: json { hours: 24 + n * n % 697, cents_per_hour: price },
    credit: credit,
    tags: tags
  }
end

fn cost(item :: Item) -> Int =
  item.usage.hours * item.usage.cents_per_hour - item.credit.unwrap_or(0)

fn total(items :: List<Item>) -> Int = items.map(cost).sum()

fn statement(team :: String, items :: List<Item>, tagged :: Int, untagged :: Int) -> Statement do
  let own = total(items)
  let shared = untagged * own / tagged
  Statement {
    team: team,
    products: items.group_by(fn item -> item.product end).map_values(total),
    dearest: items.sort_by(fn item -> -cost(item) end).take(3).map(fn item -> item.resource end),
    shared: shared,
    total: own + shared
  }
end

pub fn run(size :: Int) -> String do
  let items :: List<Item> = Json.decode(Json.encode((0..size).map(item_json))).unwrap()
  let (owned, loose) = items.partition(fn item -> item.tags.has_key("team") end)
  let (tagged, untagged) = (total(owned), total(loose))
  let statements = for {team, group} in owned.group_by(fn item -> item.tags.get("team") end) do
    statement(team, group, tagged, untagged)
  end
  Json.encode(statements)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
