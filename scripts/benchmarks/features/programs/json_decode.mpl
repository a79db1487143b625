# Decode JSON documents to nested structs.
struct Line do
  count :: Int
  price :: Float
  sku :: String
end deriving(Json)

struct Order do
  id :: Int
  lines :: List<Line>
  note :: String?
  paid :: Bool
end deriving(Json)

fn run(n :: Int) -> String ! String do
  let lines = "{\"count\": 2, \"price\": 4.5, \"sku\": \"tea\"}, {\"count\": 1, \"price\": 12.25, \"sku\": \"pot\"}"
  let counts = for i in 0..n do
    let order :: Order = Json.decode(
      "{\"id\": ${i}, \"lines\": [${lines}], \"note\": null, \"paid\": true}"
    )?
    order.id + order.lines.head().count
  end
  Ok("${counts.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
