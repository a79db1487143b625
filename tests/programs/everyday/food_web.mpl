# Find the species in a food web whose loss would cause the most cascading extinctions.
type Web = Map<String, List<String>>

let plants = 12

fn species(n :: Int) -> String do
  if n < plants do
    "plant ${n}"
  else
    "animal ${n}"
  end
end

fn make_diets(size :: Int) -> Web do
  let diets = for n in plants..plants + size do
    let prey = (0..1 + n % 7 / 3).map(fn k -> species((n * 7919 + k * 613) % 1009 % n) end)
    (species(n), prey.uniq())
  end
  Map.from_list(diets)
end

fn predators_of(diets :: Web) -> Web do
  diets.to_list()
    |> List.flat_map(fn ((eater, diet)) -> diet.map(fn prey -> (prey, eater) end) end)
    |> List.group_by(fn ((prey, _)) -> prey end)
    |> Map.map_values(fn links -> links.map(fn ((_, eater)) -> eater end) end)
end

fn collapse(diets :: Web, predators :: Web, pending :: List<String>, lost :: Set<String>) -> Set<String> do
  case pending do
    [] -> lost
    gone :: rest ->
      let starving = predators
        .get_or(gone, [])
        .filter(fn eater ->
          not lost.contains(eater) and diets.get(eater).all(fn prey -> lost.contains(prey) end)
        end)
      collapse(diets, predators, starving ++ rest, starving.reduce(lost, Set.add))
  end
end

# Plants are on level 1. An animal is one level above its highest prey.
fn trophic_levels(diets :: Web) -> Map<String, Int> do
  diets
    .to_list()
    .reduce(%{}, fn (levels, (eater, diet)) ->
      levels.put(eater, 1 + diet.map(fn prey -> levels.get_or(prey, 1) end).max().unwrap())
    end)
end

pub fn run(size :: Int) -> String do
  let diets = make_diets(size)
  let predators = predators_of(diets)
  let levels = trophic_levels(diets)
  let losses = for name in predators.keys() do
    (name, collapse(diets, predators, [name], Set.from_list([name])).size() - 1)
  end
  let lines = for (name, count) in losses
      .sort_by(fn ((name, count)) -> (-count, name) end)
      .take(15) do
    "${name} (level ${levels.get_or(name, 1)}) takes ${count} with it"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
