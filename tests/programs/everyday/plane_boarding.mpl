# Simulate passengers boarding a plane and stowing bags, and compare boarding orders.
struct Passenger do
  row :: Int
  seat :: Int
  ticket :: Int
  stowing :: Int
  place :: Int
end

fn passengers(rows :: Int) -> List<Passenger> do
  for n in 0..rows * 6 do
    Passenger {
      row: n / 6,
      seat: n % 6,
      ticket: (n * n * 31 + n * 7919) % 1009,
      stowing: 1 + n * n % 7,
      place: -1
    }
  end
end

# Advance the aisle by one tick, front to back. Passengers sit once their bags are stowed.
fn advance(aisle :: List<Passenger>, rows :: Int) -> List<Passenger> do
  let (moved, _) = aisle.reduce(([], rows), fn ((moved, blocked), person) ->
    case person do
      _ when person.place < person.row ->
        let place = Math.min(person.place + 1, blocked - 1)
        (moved.append(%{person | place: place}), place)
      _ when person.stowing > 0 -> (
        moved.append(%{person | stowing: person.stowing - 1}),
        person.place
      )
      _ -> (moved, blocked)
    end
  end)
  moved
end

fn board(
  gate :: List<Passenger>,
  aisle :: List<Passenger>,
  rows :: Int,
  ticks :: Int,
  standing :: Int
) -> (Int, Int) do
  if gate.is_empty() and aisle.is_empty() do
    return (ticks, standing)
  end
  let door_free = aisle.is_empty() or aisle.last().place >= 0
  let (gate, aisle) = case gate do
    next :: rest when door_free -> (rest, aisle.append(next))
    _ -> (gate, aisle)
  end
  board(gate, advance(aisle, rows), rows, ticks + 1, standing + aisle.length())
end

pub fn run(size :: Int) -> String do
  let everyone = passengers(size).sort_by(fn person -> person.ticket end)
  let orders = [
    ("as they come", everyone),
    ("back to front", everyone.sort_by(fn person -> -(person.row / 5) end)),
    ("front to back", everyone.sort_by(fn person -> person.row / 5 end)),
    ("windows first", everyone.sort_by(fn person -> Math.min(person.seat, 5 - person.seat) end))
  ]
  let lines = for (name, gate) in orders do
    let (ticks, standing) = board(gate, [], size, 0, 0)
    "${name}: ${ticks} ticks, each stands for ${standing / gate.length()}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
