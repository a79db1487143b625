# Find the metro trips with the fewest transfers by breadth-first search over the lines.
let station_count = 240

struct Ride do
  line :: String
  exit :: String
end

struct Metro do
  stops :: Map<String, List<String>>
  lines_at :: Map<String, List<String>>
end

fn make_metro() -> Metro do
  let lines = for n in 0..24 do
    ("M${n + 1}", (0..14).map(fn k -> "S${(n * 10 + k * (1 + n % 3)) % station_count}" end))
  end
  let lines_at = lines.reduce(%{}, fn (index, (line, stations)) ->
    stations.reduce(index, fn (index, station) ->
      index.update(station, [line], fn others -> others.append(line) end)
    end)
  end)
  Metro {
    stops: Map.from_list(lines),
    lines_at: lines_at
  }
end

# Each entry of the queue is a line that has been boarded, with the rides that led to it.
fn search(metro :: Metro, goal :: String, queue :: Queue<(String, List<Ride>)>, seen :: Set<String>) -> List<Ride>? do
  let ((line, rides), rest) = queue.try_pop()?
  let stations = metro.stops.get(line)
  if stations.contains(goal) do
    return Some(rides.append(Ride {
      line: line,
      exit: goal
    }))
  end
  let (queue, seen) = stations.reduce((rest, seen), fn (state, station) ->
    metro.lines_at.get(station).reduce(state, fn ((queue, seen), other) ->
      if seen.contains(other) do
        (queue, seen)
      else
        (
          queue.push((other, rides.append(Ride {
            line: line,
            exit: station
          }))),
          seen.add(other)
        )
      end
    end)
  end)
  search(metro, goal, queue, seen)
end

fn directions(metro :: Metro, start :: String, goal :: String) -> String do
  let first = metro.lines_at.get_or(start, [])
  let queue = first.reduce(Queue.new(), fn (queue, line) -> queue.push((line, [])) end)
  case search(metro, goal, queue, Set.from_list(first)) do
    Some(rides) -> rides.map(fn ride -> "${ride.line} to ${ride.exit}" end).join(", ")
    None -> "no way to ${goal}"
  end
end

pub fn run(size :: Int) -> String do
  let metro = make_metro()
  let stations = metro.lines_at.keys()
  let trips = for n in 0..size do
    let start = stations.get(n * 37 % stations.length())
    let goal = stations.get((n * n + 101) % stations.length())
    "from ${start}: ${directions(metro, start, goal)}"
  end
  trips.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
