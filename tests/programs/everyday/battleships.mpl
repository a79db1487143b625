# Play Battleships with a search pattern, targeting the adjacent cells after each hit.
let side = 10

let fleet = [("carrier", 5), ("cruiser", 4), ("frigate", 3), ("submarine", 3), ("launch", 2)]

type Cell = (Int, Int)

fn inside((x, y)) -> Bool = x >= 0 and x < side and y >= 0 and y < side

fn place(sea :: Map<Cell, String>, name :: String, length :: Int, seed :: Int) -> Map<Cell, String> do
  let (x, y) = (seed % side, seed / side % side)
  let cells = for k in 0..length do
    if seed / 100 % 2 == 0 do
      (x + k, y)
    else
      (x, y + k)
    end
  end
  if cells.all(fn cell -> inside(cell) and not sea.has_key(cell) end) do
    cells.reduce(sea, fn (sea, cell) -> sea.put(cell, name) end)
  else
    place(sea, name, length, (seed * 75 + 74) % 65537)
  end
end

# Return the number of shots, and the ships in the order in which they sank.
fn play(
  afloat :: Map<Cell, String>,
  targets :: List<Cell>,
  shots :: Set<Cell>,
  sunk :: List<String>
) -> (Int, List<String>) do
  if afloat.is_empty() do
    return (shots.size(), sunk)
  end
  let (cell :: rest) = targets
  if shots.contains(cell) do
    return play(afloat, rest, shots, sunk)
  end
  case afloat.find(cell) do
    None -> play(afloat, rest, shots.add(cell), sunk)
    Some(name) ->
      let (x, y) = cell
      let around = [(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)].filter(inside)
      let afloat = afloat.delete(cell)
      let sunk = if afloat.values().contains(name) do
        sunk
      else
        sunk.append(name)
      end
      play(afloat, around ++ rest, shots.add(cell), sunk)
  end
end

pub fn run(size :: Int) -> String do
  let pattern = (0..side * side).map(fn n -> (n * 37 % side, n * 37 / side % side) end)
    |> List.filter(fn ((x, y)) -> (x + y) % 2 == 0 end)
  let lines = for game in 0..size do
    let sea = fleet.reduce(%{}, fn (sea, (name, length)) ->
      place(sea, name, length, game * 131 + length * 17)
    end)
    let (shots, sunk) = play(sea, pattern, Set.new(), [])
    "game ${game}: ${shots} shots sank ${sunk.join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
