# Choose the weeks in which to order an article to minimize delivery and storage costs.
let weeks = 26

struct Article do
  name :: String
  delivery_cost :: Int
  storage_cost :: Int
  demand :: List<Int>
end

fn article(n :: Int) -> Article do
  let demand = for week in 0..weeks do
    5 + (n * 17 + week * week * 7 + week * n) % 60
  end
  Article {
    name: "article ${n}",
    delivery_cost: 200 + n * 53 % 400,
    storage_cost: 1 + n % 4,
    demand: demand
  }
end

# For each number of weeks, return the minimum cost and the week of the last order.
fn best_plans(article :: Article) -> List<(Int, Int)> do
  (1..weeks + 1).to_list().reduce([(0, 0)], fn best, stop ->
    let options = for start in 0..stop do
      let (before, _) = best.get(start)
      let stored = for week in start..stop do
        (week - start) * article.demand.get(week)
      end
      (before + article.delivery_cost + article.storage_cost * stored.sum(), start)
    end
    best.append(options.min().unwrap())
  end)
end

fn orders(_, _, 0) = []
fn orders(demand :: List<Int>, best :: List<(Int, Int)>, stop :: Int) do
  let (_, start) = best.get(stop)
  orders(demand, best, start).append("${demand.slice(start, stop).sum()} in week ${start + 1}")
end

pub fn run(size :: Int) -> String do
  let lines = for item in (0..size).map(article) do
    let best = best_plans(item)
    let (cost, _) = best.last()
    "${item.name} costs ${cost}: ${orders(item.demand, best, weeks).join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
