# Escape routes, and the number of people on them.
import Building

pub struct Sign do
  towards :: Int?
  steps :: Int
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
pub fn signpost(rooms :: List<Room>, exits :: List<Int>) -> Map<Int, Sign> do
  let signs = exits.map(fn n ->
    (n, Sign {
      towards: None,
      steps: 0
    })
  end)
  spread(rooms, exits.reduce(Queue.new(), Queue.push), Map.from_list(signs))
end

pub fn crowds(rooms :: List<Room>, signs :: Map<Int, Sign>) -> Map<Int, Int> do
  let seated = signs.keys().map(fn n -> (n, rooms.get(n).people) end)
  signs.to_list().reverse().reduce(Map.from_list(seated), fn (passing, (n, sign)) ->
    case sign.towards do
      Some(next) -> passing.put(next, passing.get(next) + passing.get(n))
      None -> passing
    end
  end)
end
