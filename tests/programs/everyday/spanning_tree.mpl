# Find the cheapest cable network that connects all towns, with Kruskal's algorithm.
struct Cable do
  from :: Int
  to :: Int
  cost :: Int
end

struct Network do
  parents :: Map<Int, Int>
  sizes :: Map<Int, Int>
  laid :: List<Cable>
end

fn offers(size :: Int) -> List<Cable> do
  (0..size).to_list().flat_map(fn town ->
    for step in [1, 7, 31] do
      Cable {
        from: town,
        to: (town + step) % size,
        cost: (town * 7919 + step * 613) % 1000
      }
    end
  end)
end

fn root(parents :: Map<Int, Int>, town :: Int) -> Int do
  case parents.find(town) do
    Some(parent) -> root(parents, parent)
    None -> town
  end
end

fn consider(network :: Network, cable :: Cable) -> Network do
  let a = root(network.parents, cable.from)
  let b = root(network.parents, cable.to)
  if a == b do
    return network
  end
  let size_a = network.sizes.get_or(a, 1)
  let size_b = network.sizes.get_or(b, 1)
  # Union by size: attach the smaller group to the larger so that root paths stay short.
  let (small, large) = if size_a < size_b do
    (a, b)
  else
    (b, a)
  end
  Network {
    parents: network.parents.put(small, large),
    sizes: network.sizes.put(large, size_a + size_b),
    laid: network.laid.append(cable)
  }
end

pub fn run(size :: Int) -> String do
  let network = offers(size)
    |> List.sort_by(fn cable -> cable.cost end)
    |> List.reduce(
      Network {
        parents: %{},
        sizes: %{},
        laid: []
      },
      consider
    )
  let total = network.laid.map(fn cable -> cable.cost end).sum()
  let dearest = network.laid.last()
  "${network.laid.length()} cables for ${total}, the dearest from ${dearest.from} to ${dearest.to}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
