# Compute the maximum flow through a pipe network using shortest augmenting paths.
type Room = Map<(Int, Int), Int>

type Links = Map<Int, List<Int>>

fn pipes(size :: Int) -> Room do
  let both_ways = for from in 0..size do
    for stride in [1, 3, 7, 12] when from + stride < size do
      let capacity = 3 + (from * 13 + stride * 5) % 17
      [((from, from + stride), capacity), ((from + stride, from), 0)]
    end
  end
  Map.from_list(both_ways.flatten().flatten())
end

fn explore(links :: Links, room :: Room, queue :: Queue<Int>, parents :: Map<Int, Int>) -> Map<Int, Int> do
  case queue.try_pop() do
    None -> parents
    Some((node, rest)) ->
      let fresh = links
        .get(node)
        .filter(fn next -> not parents.has_key(next) and room.get((node, next)) > 0 end)
      let known = fresh.reduce(parents, fn found, next -> found.put(next, node) end)
      explore(links, room, fresh.reduce(rest, Queue.push), known)
  end
end

fn path_to(_, 0) = []
fn path_to(parents, node) do
  let parent = Map.get(parents, node)
  (parent, node) :: path_to(parents, parent)
end

fn augment(links :: Links, room :: Room, sink :: Int, amounts :: List<Int>) -> List<Int> do
  let parents = explore(links, room, Queue.new().push(0), %{0 => 0})
  if not parents.has_key(sink) do
    return amounts
  end
  let path = path_to(parents, sink)
  let amount = path.map(fn pipe -> room.get(pipe) end).min().unwrap()
  let remaining = path.reduce(room, fn (left, (from, to)) ->
    left
      |> Map.put((from, to), left.get((from, to)) - amount)
      |> Map.put((to, from), left.get((to, from)) + amount)
  end)
  augment(links, remaining, sink, amounts.append(amount))
end

pub fn run(size :: Int) -> String do
  let room = pipes(size)
  let links = room
    .keys()
    .reduce(%{}, fn (found, (from, to)) ->
      found.update(from, [to], fn known -> known.append(to) end)
    end)
  let amounts = augment(links, room, size - 1, [])
  "${amounts.sum()} litres along ${amounts.length()} paths: ${amounts}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
