# Solve Sudoku puzzles by backtracking.
type Cell = (Int, Int)

type Board = Map<Cell, Int>

fn cells() -> List<Cell> do
  for i in 0..81 do
    (i / 9, i % 9)
  end
end

fn puzzle(n :: Int) -> Board do
  let given = for (row, column) in cells() when (row * row * 5 + column * 7 + n) % 11 > 4 do
    ((row, column), (row * 3 + row / 3 + column + n) % 9 + 1)
  end
  Map.from_list(given)
end

fn peers((row, column) :: Cell) -> List<Cell> do
  let groups = for i in 0..9 do
    [(row, i), (i, column), (row / 3 * 3 + i / 3, column / 3 * 3 + i % 3)]
  end
  groups.flatten()
end

fn candidates(board :: Board, cell :: Cell) -> List<Int> do
  let taken = peers(cell).filter_map(fn peer -> board.find(peer) end)
    |> Set.from_list
  for digit in 1..10 when not taken.contains(digit) do
    digit
  end
end

fn solve(board :: Board, open :: List<Cell>) -> Board? do
  case open do
    [] -> Some(board)
    cell :: rest -> candidates(board, cell)
      .find_map(fn digit -> solve(board.put(cell, digit), rest) end)
  end
end

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    let board = puzzle(n)
    case solve(board, cells().filter(fn cell -> not board.has_key(cell) end)) do
      Some(solved) -> cells().map(fn cell -> "${solved.get(cell)}" end).join("")
      None -> "no solution"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
