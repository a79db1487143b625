# Find import cycles between modules with Kosaraju's algorithm.
type Graph = Map<String, List<String>>

type Search = (Set<String>, List<String>)

fn imports(size :: Int) -> List<(String, String)> do
  (0..size).to_list().flat_map(fn n ->
    let package = n / 12 * 12
    let targets = [package + (n * 5 + 1) % 12, package + (n * n + n / 12) % 12, n / 3]
    for target in targets when target != n and target < size do
      ("mod${n}", "mod${target}")
    end
  end)
end

fn graph_of(edges :: List<(String, String)>) -> Graph do
  edges.reduce(%{}, fn (graph, (from, to)) ->
    graph.update(from, [to], fn targets -> targets.append(to) end)
  end)
end

fn visit(graph :: Graph, (seen, finished) :: Search, name :: String) -> Search do
  if seen.contains(name) do
    return (seen, finished)
  end
  let (seen, finished) = graph
    .get_or(name, [])
    .reduce((seen.add(name), finished), fn (search, next) -> visit(graph, search, next) end)
  (seen, name :: finished)
end

fn components(edges :: List<(String, String)>) -> List<List<String>> do
  let forward = graph_of(edges)
  let backward = graph_of(edges.map(fn ((from, to)) -> (to, from) end))
  let (_, order) = forward
    .keys()
    .reduce((Set.new(), []), fn (search, name) -> visit(forward, search, name) end)
  let (_, groups) = order.reduce((Set.new(), []), fn ((seen, groups), name) ->
    case visit(backward, (seen, []), name) do
      (_, []) -> (seen, groups)
      (seen, group) -> (seen, groups.append(group))
    end
  end)
  groups
end

pub fn run(size :: Int) -> String do
  let cycles = components(imports(size))
    |> List.filter(fn group -> group.length() > 1 end)
    |> List.map(fn group -> group.sort() end)
    |> List.sort_by(fn group -> (-group.length(), group.head()) end)
  let largest = cycles.take(5).map(fn group -> group.join(" ") end)
  "${cycles.length()} cycles of ${cycles.map(List.length).sum()} modules\n${largest.join("\n")}"
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
