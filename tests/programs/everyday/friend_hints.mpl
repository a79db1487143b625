# Suggest friends of friends, ranked by the number of mutual friends.
type Network = Map<String, Set<String>>

fn person(n :: Int) -> String = "${["ada", "ben", "cleo", "dan", "eva"].get(n % 5)}${n}"

fn friendships(size :: Int) -> List<(String, String)> do
  let pairs = for n in 0..size * 4 do
    (person(n / 4), person((n / 4 + n * n % 23 + 1) % size))
  end
  pairs.filter(fn ((a, b)) -> a != b end)
end

fn follow(network :: Network, a :: String, b :: String) -> Network do
  network.put(a, network.get_or(a, Set.new()).add(b))
end

fn hints(network :: Network, name :: String) -> List<(String, Int)> do
  let friends = network.get(name)
  friends.to_list()
    |> List.flat_map(fn friend -> network.get(friend).to_list() end)
    |> List.filter(fn other -> other != name and not friends.contains(other) end)
    |> List.frequencies
    |> Map.to_list
    |> List.sort_by(fn ((other, common)) -> (-common, other) end)
    |> List.take(3)
end

fn triangles(network :: Network) -> Int do
  let corners = for {_, friends} in network do
    friends.to_list().map(fn friend -> friends.intersection(network.get(friend)).size() end).sum()
  end
  # Each triangle is counted six times: from three corners, in two directions.
  corners.sum() / 6
end

pub fn run(size :: Int) -> String do
  let network = friendships(size).reduce(%{}, fn (network, (a, b)) ->
    network
      |> follow(a, b)
      |> follow(b, a)
  end)
  let lines = for name in network.keys().sort() do
    let shown = hints(network, name).map(fn ((other, common)) -> "${other} (${common})" end)
    "${name}: ${shown.join(", ")}"
  end
  "${triangles(network)} triangles\n${lines.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
