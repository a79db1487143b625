# Lay out a two-layer circuit board on a grid, and check for short circuits and narrow gaps.
type Cell = (Int, Int, Int)

struct Track do
  net :: String
  start :: Cell
  moves :: List<(String, Int)>
end

let headings = %{"east" => (1, 0), "north" => (0, 1), "west" => (-1, 0)}

fn track(n :: Int) -> Track do
  let turn = if n % 3 == 0 do
    "west"
  else
    "east"
  end
  Track {
    net: "N${n * 7 % 41}",
    start: (n % 2, n % 12 * 9 + n % 5, n / 12 * 7 + n % 3),
    moves: [
      ("east", 3 + n % 6),
      ("north", 2 + n % 4),
      ("via", 1),
      (turn, 2 + n * 3 % 7),
      ("north", 3)
    ]
  }
end

fn extend(cells :: List<Cell>, move :: (String, Int)) -> List<Cell> do
  let (layer, x, y) = cells.last()
  case move do
    ("via", _) -> cells.append((1 - layer, x, y))
    (heading, length) ->
      let (dx, dy) = headings.get(heading)
      cells ++ (1..length + 1).map(fn k -> (layer, x + k * dx, y + k * dy) end)
  end
end

fn lay(copper :: Map<Cell, Set<String>>, track :: Track) -> Map<Cell, Set<String>> do
  track.moves
    .reduce([track.start], extend)
    .reduce(copper, fn laid, cell ->
      laid.put(cell, laid.get_or(cell, Set.new()).add(track.net))
    end)
end

fn pairs(nets :: Set<String>, others :: Set<String>) -> List<(String, String)> do
  nets.to_list().flat_map(fn a ->
    for b in others when a < b do
      (a, b)
    end
  end)
end

fn too_close(copper :: Map<Cell, Set<String>>, cell :: Cell) -> List<(String, String)> do
  let (layer, x, y) = cell
  [(layer, x + 1, y), (layer, x - 1, y), (layer, x, y + 1), (layer, x, y - 1)]
    |> List.filter_map(fn beside -> copper.find(beside) end)
    |> List.flat_map(fn others -> pairs(copper.get(cell), others) end)
end

pub fn run(size :: Int) -> String do
  let copper = (0..size).map(track).reduce(%{}, lay)
  let shorts = Set.from_list(copper.values().flat_map(fn nets -> pairs(nets, nets) end))
  let gaps = copper.keys().flat_map(fn cell -> too_close(copper, cell) end).frequencies()
  let short_lines = shorts.to_list().sort().map(fn ((a, b)) -> "${a} touches ${b}" end)
  let gap_lines = for ((a, b), count) in gaps.to_list().sort() when not shorts.contains((a, b)) do
    "${a} is too close to ${b} in ${count} places"
  end
  ("${copper.size()} cells of copper" :: short_lines ++ gap_lines).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
