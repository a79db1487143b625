# Encode nested structs as JSON.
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

fn run(n :: Int) -> String do
  let lines = for k in 1..4 do
    Line {
      count: k,
      price: 2.25 * k.to_float(),
      sku: "sku-${k}"
    }
  end
  let texts = for i in 0..n do
    Json.encode(Order {
      id: i,
      lines: lines,
      note: Some("ring twice"),
      paid: i % 2 == 0
    })
  end
  "${texts.map(fn text -> String.length(text) end).sum()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
