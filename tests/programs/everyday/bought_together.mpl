# Mine association rules ("customers who buy A also buy B") from shopping baskets.
struct Rule do
  bought :: String
  also :: String
  baskets :: Int
  percent :: Int
end

fn basket(n :: Int) -> List<String> do
  let goods = ["tea", "milk", "bread", "jam", "rice", "beans", "soap", "salt", "figs", "oats"]
  let picks = for i in 0..2 + n % 6 do
    let pick = (n * n + i * (n % 13 + 1) * 7) % 97
    "${goods.get(pick % 10)}-${pick % 3}"
  end
  picks.uniq().sort()
end

fn pairs([]) = []
fn pairs((first :: rest)) = List.map(rest, fn other -> (first, other) end) ++ pairs(rest)

fn rule(bought :: String, also :: String, count :: Int, singles :: Map<String, Int>) -> Rule do
  Rule {
    bought: bought,
    also: also,
    baskets: count,
    percent: 100 * count / singles.get(bought)
  }
end

pub fn run(size :: Int) -> String do
  let baskets = (0..size).to_list().map(basket)
  let singles = baskets.flatten().frequencies()
  let together = baskets.flat_map(pairs).frequencies()
  together
    |> Map.filter(fn _, count -> count >= 2 end)
    |> Map.to_list
    |> List.flat_map(fn (((a, b), count)) ->
      [rule(a, b, count, singles), rule(b, a, count, singles)]
    end)
    |> List.sort_by(fn r -> (-r.percent, -r.baskets, r.bought, r.also) end)
    |> List.take(15)
    |> List.map(fn r -> "${r.bought} -> ${r.also}: ${r.percent}% (${r.baskets})" end)
    |> List.join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
