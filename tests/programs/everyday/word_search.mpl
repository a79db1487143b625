# Find words in a letter grid in any of eight directions, and mask the other letters.
type Grid = List<List<String>>

type Cell = (Int, Int)

fn puzzle(size :: Int) -> Grid do
  let letters = "aeinrst".chars()
  for row in 0..size do
    for column in 0..size do
      letters.get((row * row * 31 + column * column * 17 + row * column * 7 + column) % 101 % 7)
    end
  end
end

fn letter(grid :: Grid, row :: Int, column :: Int) -> String? = grid.at(row)?.at(column)

fn spells(_, [], _, _) = true
fn spells(grid, (first :: rest), (row, column), (down, right)) do
  letter(grid, row, column) == Some(first)
    and spells(grid, rest, (row + down, column + right), (down, right))
end

fn places(grid :: Grid, cells :: List<Cell>, word :: String) -> List<List<Cell>> do
  let directions = [(0, 1), (1, 1), (1, 0), (1, -1), (0, -1), (-1, -1), (-1, 0), (-1, 1)]
  let letters = word.chars()
  cells
    |> List.filter(fn ((row, column)) -> grid.get(row).get(column) == letters.head() end)
    |> List.flat_map(fn ((row, column)) ->
      for (down, right) in directions when spells(grid, letters, (row, column), (down, right)) do
        for step in 0..letters.length() do
          (row + step * down, column + step * right)
        end
      end
    end)
end

pub fn run(size :: Int) -> String do
  let grid = puzzle(size)
  let indexes = (0..size).to_list()
  let cells = indexes.flat_map(fn row -> indexes.map(fn column -> (row, column) end) end)
  let found = for word in ["tea", "rain", "star", "nest", "inert", "sir", "east", "art"] do
    (word, places(grid, cells, word))
  end
  let used = found.flat_map(Tuple.second).flatten()
    |> Set.from_list
  let picture = for (row, letters) in grid.enumerate() do
    let shown = for (column, letter) in letters.enumerate() do
      if used.contains((row, column)) do
        letter
      else
        "."
      end
    end
    shown.join("")
  end
  let counts = found.map(fn ((word, hits)) -> "${word} ${hits.length()}" end)
  "${counts.join(", ")}\n${picture.join("\n")}"
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
