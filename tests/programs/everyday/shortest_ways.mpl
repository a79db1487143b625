# Compute the distance from the first node of a graph to all others by breadth-first search.
fn graph(size :: Int) -> Map<Int, List<Int>> do
  Map.from_list(for n in 0..size do
    (n, [(n + 1) % size, n * 2 % size, (n * 3 + 7) % size])
  end)
end

fn search(graph, queue, distances) do
  case Queue.try_pop(queue) do
    None -> distances
    Some((node, rest)) ->
      let distance = distances.get(node) + 1
      let fresh = graph.get(node).filter(fn next -> !distances.has_key(next) end)
      let found = fresh.reduce(distances, fn found, next -> found.put(next, distance) end)
      search(graph, fresh.reduce(rest, Queue.push), found)
  end
end

pub fn run(size :: Int) -> Int do
  search(graph(size), Queue.new().push(0), %{0 => 0}).values().sum()
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
