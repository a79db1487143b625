# Evacuate a building by the nearest exits, and report the busiest door and blocked-exit costs.
from Building import make_rooms
from Routes import crowds, signpost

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
