# Rank the pages of a site with PageRank.
type Links = Map<String, List<String>>

type Ranks = Map<String, Float>

fn site(size :: Int) -> Links do
  let pages = for n in 0..size do
    let targets = for i in 0..n % 5 + 1 do
      "page${(n * n + i * 17 + 1) % size}"
    end
    ("page${n}", targets)
  end
  Map.from_list(pages)
end

fn spread(links :: Links, ranks :: Ranks) -> Ranks do
  let base = 0.15 / links.size().to_float()
  links.to_list().reduce(ranks.map_values(fn _ -> base end), fn (next, (page, targets)) ->
    let share = 0.85 * ranks.get(page) / targets.length().to_float()
    targets.reduce(next, fn sums, target -> sums.put(target, sums.get(target) + share) end)
  end)
end

fn settle(_, ranks, 0) = ranks
fn settle(links, ranks, rounds) = settle(links, spread(links, ranks), rounds - 1)

pub fn run(size :: Int) -> String do
  let links = site(size)
  settle(links, links.map_values(fn _ -> 1.0 / size.to_float() end), 20)
    |> Map.to_list
    |> List.sort_by(fn ((page, rank)) -> (-rank, page) end)
    |> List.take(10)
    |> List.map(fn ((page, rank)) -> "${page} ${rank.format(6)}" end)
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
