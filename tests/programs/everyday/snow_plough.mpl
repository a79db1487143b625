# Find a snow plough route that covers every lane exactly once, with Hierholzer's algorithm.
let avenues = 12

# Every street has a lane in each direction; some of the cross streets were never built.
fn lanes(crossings :: Int) -> List<(Int, Int)> do
  let across = for n in 0..crossings - 1 when (n + 1) % avenues != 0
      and (n < avenues or n * n % 7 != 2) do
    (n, n + 1)
  end
  let along = for n in 0..crossings - avenues do
    (n, n + avenues)
  end
  (across ++ along).flat_map(fn ((a, b)) -> [(a, b), (b, a)] end)
end

fn drive(exits :: Map<Int, List<Int>>, trail :: List<Int>, round :: List<Int>) -> List<Int> do
  case trail do
    [] -> round
    here :: earlier -> case exits.get(here) do
      [] -> drive(exits, earlier, here :: round)
      next :: others -> drive(exits.put(here, others), next :: trail, round)
    end
  end
end

fn heading(start :: Int, stop :: Int) -> String do
  case stop - start do
    1 -> "east"
    -1 -> "west"
    step when step > 0 -> "south"
    _ -> "north"
  end
end

fn directions([]) = []
fn directions((first :: _) as headings) do
  let blocks = headings.take_while(fn other -> other == first end).length()
  "${blocks} ${first}" :: directions(headings.drop(blocks))
end

pub fn run(size :: Int) -> String do
  let exits = lanes(size * avenues)
    |> List.group_by(fn ((start, _)) -> start end)
    |> Map.map_values(fn leaving -> leaving.map(fn ((_, stop)) -> stop end) end)
  let round = drive(exits, [0], [])
  let headings = round.zip(round.tail()).map(fn ((start, stop)) -> heading(start, stop) end)
  let sheets = headings.chunk(100).map(fn shift -> directions(shift).join(", ") end)
  "${headings.length()} lanes\n${sheets.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
