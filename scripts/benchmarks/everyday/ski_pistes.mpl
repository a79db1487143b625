# Search a graph of lifts and pistes for reachable areas and dead ends at each skill level.
type Grade do
  Lift
  Blue
  Red
  Black
end

struct Way do
  start :: String
  finish :: String
  grade :: Grade
end

let grades = [Blue, Red, Blue, Black, Red, Blue, Red]

let skiers = [("beginners", Blue), ("improvers", Red), ("experts", Black)]

let village = "station 0"

fn way(start :: Int, finish :: Int, grade :: Grade) -> Way do
  Way {
    start: "station ${start}",
    finish: "station ${finish}",
    grade: grade
  }
end

fn ways_at(n :: Int) -> List<Way> do
  let pistes = [
    way(n, n * 2 / 3, grades.get(n % 7)),
    way(n, Math.max(n - 1 - n % 5, 0), grades.get(n * n / 3 % 7))
  ]
  if n % 11 == 10 do
    pistes
  else
    way(n / 3, n, Lift) :: pistes
  end
end

fn neighbours(links :: List<(String, String)>) -> Map<String, List<String>> do
  links.reduce(%{}, fn (graph, (here, there)) ->
    graph.update(here, [there], fn known -> known.append(there) end)
  end)
end

fn explore(graph :: Map<String, List<String>>, pending :: List<String>, seen :: Set<String>) -> Set<String> do
  case pending do
    [] -> seen
    here :: rest when seen.contains(here) -> explore(graph, rest, seen)
    here :: rest -> explore(graph, graph.get_or(here, []) ++ rest, seen.add(here))
  end
end

fn reachable(links :: List<(String, String)>) -> Set<String> = explore(
  neighbours(links),
  [village],
  Set.new()
)

fn report(who :: String, limit :: Grade, ways :: List<Way>) -> String do
  let usable = ways.filter(fn w -> w.grade <= limit end)
  let outward = reachable(usable.map(fn w -> (w.start, w.finish) end))
  let homeward = reachable(usable.map(fn w -> (w.finish, w.start) end))
  let traps = outward.difference(homeward)
  let signs = usable.count(fn w -> traps.contains(w.finish) and homeward.contains(w.start) end)
  let examples = traps.to_list().sort().take(3).join(", ")
  "${who} reach ${outward.size()}, are stuck at ${traps.size()} (${examples}) and need ${signs} warning signs"
end

pub fn run(size :: Int) -> String do
  let ways = (1..size).map(ways_at).flatten()
  skiers.map(fn ((who, limit)) -> report(who, limit, ways) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
