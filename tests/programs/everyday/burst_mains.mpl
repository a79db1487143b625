# For each burst water main, find the valves to close and the number of homes cut off.
struct Pipe do
  id :: Int
  from :: Int
  to :: Int
  valve :: Bool
end

type Network = Map<Int, List<(Int, Pipe)>>

let reservoir = 0

let columns = 12

fn homes(junction :: Int) -> Int = 4 + junction * 17 % 23

fn make_pipes(size :: Int) -> List<Pipe> do
  let along = for n in 1..size when n % columns != 0 do
    (n - 1, n)
  end
  let across = for n in columns..size when n % columns == 0 or n * n % 11 == 3 do
    (n - columns, n)
  end
  for (id, (from, to)) in (along ++ across).enumerate() do
    Pipe {
      id: id,
      from: from,
      to: to,
      valve: from == reservoir or id * 7 % 10 < 4
    }
  end
end

fn connect(pipes :: List<Pipe>) -> Network do
  pipes.reduce(%{}, fn (network, pipe) ->
    network
      |> Map.update(pipe.from, [(pipe.to, pipe)], fn links -> links.append((pipe.to, pipe)) end)
      |> Map.update(pipe.to, [(pipe.from, pipe)], fn links -> links.append((pipe.from, pipe)) end)
  end)
end

fn spread(network :: Network, open :: Fun(Pipe) -> Bool, pending :: List<Int>, seen :: Set<Int>) -> Set<Int> do
  case pending do
    [] -> seen
    here :: rest ->
      let fresh = for (next, pipe) in network.get(here) when open(pipe)
          and not seen.contains(next) do
        next
      end
      spread(network, open, fresh ++ rest, fresh.reduce(seen, Set.add))
  end
end

fn reach(network :: Network, start :: Int, open :: Fun(Pipe) -> Bool) -> Set<Int> do
  spread(network, open, [start], Set.from_list([start]))
end

fn repair(network :: Network, burst :: Int) -> String do
  let section = reach(network, burst, fn pipe -> not pipe.valve end)
  let valves = section.to_list().flat_map(fn junction ->
    for (next, pipe) in network.get(junction) when not section.contains(next) do
      pipe.id
    end
  end)
  let shut = Set.from_list(valves)
  let supplied = reach(network, reservoir, fn pipe -> not shut.contains(pipe.id) end)
  let dry = for junction in network.keys() when not supplied.contains(junction) do
    homes(junction)
  end
  "burst at ${burst}: shut ${valves.sort().map(Int.to_string).join(", ")}; ${dry.sum()} homes dry"
end

pub fn run(size :: Int) -> String do
  let network = connect(make_pipes(size))
  (1..21).map(fn k -> repair(network, 1 + k * 7919 % (size - 1)) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
