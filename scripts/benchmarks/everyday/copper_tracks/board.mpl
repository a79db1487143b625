# Tracks on the grid of a circuit board.
pub type Cell = (Int, Int, Int)

pub struct Track do
  net :: String
  start :: Cell
  moves :: List<(String, Int)>
end

let headings = %{"east" => (1, 0), "north" => (0, 1), "west" => (-1, 0)}

pub fn track(n :: Int) -> Track do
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

pub fn lay(copper :: Map<Cell, Set<String>>, track :: Track) -> Map<Cell, Set<String>> do
  track.moves
    .reduce([track.start], extend)
    .reduce(copper, fn laid, cell ->
      laid.put(cell, laid.get_or(cell, Set.new()).add(track.net))
    end)
end
