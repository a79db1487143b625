# Evacuate a building by the nearest exits, and report the busiest door and blocked-exit costs.
struct Room do
  name :: String
  people :: Int
  doors :: List<Int>
end

struct Sign do
  towards :: Int?
  steps :: Int
end

let width = 14

fn make_rooms(size :: Int) -> List<Room> do
  let along = (1..size).filter(fn n -> n % width != 0 end).map(fn n -> (n - 1, n) end)
  let across = (width..size).filter(fn n -> n * 37 % 11 < 3 end).map(fn n -> (n - width, n) end)
  let doors = (along ++ across)
    |> List.flat_map(fn ((a, b)) -> [(a, b), (b, a)] end)
    |> List.group_by(Tuple.first)
  for n in 0..size do
    Room {
      name: "${n / width + 1}.${n % width + 1}",
      people: n * 7919 % 9,
      doors: doors.get_or(n, []).map(Tuple.second)
    }
  end
end

fn spread(rooms :: List<Room>, queue :: Queue<Int>, signs :: Map<Int, Sign>) -> Map<Int, Sign> do
  if queue.is_empty() do
    return signs
  end
  let (here, rest) = queue.pop()
  let sign = Sign {
    towards: Some(here),
    steps: signs.get(here).steps + 1
  }
  let fresh = rooms.get(here).doors.filter(fn next -> not signs.has_key(next) end)
  let signed = fresh.reduce(signs, fn (all, next) -> all.put(next, sign) end)
  spread(rooms, fresh.reduce(rest, Queue.push), signed)
end

# Find the escape route from each room that has one, starting with the nearest rooms.
fn signpost(rooms :: List<Room>, exits :: List<Int>) -> Map<Int, Sign> do
  let signs = exits.map(fn n ->
    (n, Sign {
      towards: None,
      steps: 0
    })
  end)
  spread(rooms, exits.reduce(Queue.new(), Queue.push), Map.from_list(signs))
end

fn crowds(rooms :: List<Room>, signs :: Map<Int, Sign>) -> Map<Int, Int> do
  let seated = signs.keys().map(fn n -> (n, rooms.get(n).people) end)
  signs.to_list().reverse().reduce(Map.from_list(seated), fn (passing, (n, sign)) ->
    case sign.towards do
      Some(next) -> passing.put(next, passing.get(next) + passing.get(n))
      None -> passing
    end
  end)
end

fn drill(rooms :: List<Room>, exits :: List<Int>) -> String do
  let signs = signpost(rooms, exits)
  let passing = crowds(rooms, signs)
  let inner = signs.keys().filter(fn n -> signs.get(n).steps > 0 end)
  let worst = inner.max_by(fn n -> (passing.get(n), n) end).unwrap()
  let walked = signs.to_list().map(fn ((n, sign)) -> rooms.get(n).people * sign.steps end).sum()
  "${walked} steps in all, ${passing.get(worst)} people through the door of ${rooms.get(worst).name}"
end

pub fn run(size :: Int) -> String do
  let rooms = make_rooms(size)
  let exits = (0..5).map(fn k -> k * (size - 1) / 4 end)
  let lines = for blocked in exits do
    "without ${rooms.get(blocked).name}: ${drill(rooms, exits.filter(fn n -> n != blocked end))}"
  end
  ("all exits: ${drill(rooms, exits)}" :: lines).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
