# Group sales by customer and summarize each group.
struct Sale do
  customer :: String
  product :: Int
  cents :: Int
end

fn run(n :: Int) -> String do
  let sales = for i in 0..n do
    Sale {
      customer: "c${i * 13 % (n / 5)}",
      product: i % 17,
      cents: i % 900
    }
  end
  let totals = sales
    .group_by(fn s -> s.customer end)
    .map_values(fn group ->
      (group.map(fn s -> s.cents end).sum(), group.map(fn s -> s.product end).uniq().length())
    end)
  let popular = sales.map(fn s -> s.product end).frequencies()
  let (cents, kinds) = totals.values().max().unwrap()
  "${totals.size()} ${cents} ${kinds} ${popular.get(3)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
