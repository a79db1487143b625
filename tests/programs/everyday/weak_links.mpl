# Find the bridges of a network (cables whose failure splits it) with one depth-first search.
type Network = Map<Int, List<Int>>

struct Search do
  order :: Map<Int, Int>
  bridges :: List<(Int, Int, Int)>
end

fn connect(network :: Network, a :: Int, b :: Int) -> Network do
  network
    .update(a, [b], fn others -> others.append(b) end)
    .update(b, [a], fn others -> others.append(a) end)
end

fn build(size :: Int) -> Network do
  (1..size).to_list().reduce(%{}, fn network, n ->
    let wired = connect(network, n, (n - 1) / 3)
    if n > 4 and n % 3 == 0 and n % 7 != 0 do
      connect(wired, n, n - 2)
    else
      wired
    end
  end)
end

# Return the earliest router that is reachable from this router or its descendants.
fn visit(network :: Network, router :: Int, parent :: Int, search :: Search) -> (Int, Search) do
  let number = search.order.size()
  let entered = %{search | order: search.order.put(router, number)}
  network.get(router).reduce((number, entered), fn ((low, search), next) ->
    case search.order.find(next) do
      Some(_) when next == parent -> (low, search)
      Some(earlier) -> (Math.min(low, earlier), search)
      None ->
        let before = search.order.size()
        let (reach, search) = visit(network, next, router, search)
        if reach > number do
          let bridge = (search.order.size() - before, router, next)
          (low, %{search | bridges: search.bridges.append(bridge)})
        else
          (Math.min(low, reach), search)
        end
    end
  end)
end

pub fn run(size :: Int) -> String do
  let (_, search) = visit(build(size), 0, -1, Search {
    order: %{},
    bridges: []
  })
  let worst = search.bridges.sort_by(fn ((lost, a, b)) -> (-lost, a, b) end).take(20)
  let lines = for (lost, a, b) in worst do
    "${a}-${b} cuts off ${lost}"
  end
  ("${search.bridges.length()} weak links" :: lines).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
