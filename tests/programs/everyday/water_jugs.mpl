# Find the fewest moves that measure an amount of water with two jugs.
struct Jugs do
  small :: Int
  large :: Int
end

type Trail = Map<Jugs, (Jugs, String)?>

fn moves(jugs :: Jugs, limit :: Jugs) -> List<(String, Jugs)> do
  let up = Math.min(jugs.small, limit.large - jugs.large)
  let down = Math.min(jugs.large, limit.small - jugs.small)
  [
    ("fill small", %{jugs | small: limit.small}),
    ("fill large", %{jugs | large: limit.large}),
    ("empty small", %{jugs | small: 0}),
    ("empty large", %{jugs | large: 0}),
    ("pour up", Jugs {
      small: jugs.small - up,
      large: jugs.large + up
    }),
    ("pour down", Jugs {
      small: jugs.small + down,
      large: jugs.large - down
    })
  ]
end

fn way_to(trail :: Trail, jugs :: Jugs, later :: List<String>) -> List<String> do
  case trail.get(jugs) do
    Some((before, move)) -> way_to(trail, before, move :: later)
    None -> later
  end
end

fn search(queue :: Queue<Jugs>, trail :: Trail, limit :: Jugs, goal :: Int) -> List<String>? do
  let (jugs, rest) = queue.try_pop()?
  if jugs.small == goal or jugs.large == goal do
    return Some(way_to(trail, jugs, []))
  end
  let (queue, trail) = moves(jugs, limit).reduce((rest, trail), fn ((queue, trail), (move, next)) ->
    if trail.has_key(next) do
      (queue, trail)
    else
      (queue.push(next), trail.put(next, Some((jugs, move))))
    end
  end)
  search(queue, trail, limit, goal)
end

pub fn run(size :: Int) -> String do
  let start = Jugs {
    small: 0,
    large: 0
  }
  let lines = for n in 0..size do
    let limit = Jugs {
      small: 7 + n * 5 % 19,
      large: 29 + n * 7 % 31
    }
    let goal = 1 + n * 11 % 27
    case search(Queue.new().push(start), %{start => None}, limit, goal) do
      Some(way) -> "${goal} litres: ${way.join(", ")}"
      None -> "${goal} litres: impossible"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
