# Reveal a Minesweeper board one click at a time, and draw it.
struct Cell do
  row :: Int
  column :: Int
end

struct Board do
  side :: Int
  mines :: Set<Cell>
end

fn around(board :: Board, cell :: Cell) -> List<Cell> do
  let steps = [(-1, -1), (-1, 0), (-1, 1), (0, -1), (0, 1), (1, -1), (1, 0), (1, 1)]
  steps
    |> List.map(fn ((down, right)) ->
      Cell {
        row: cell.row + down,
        column: cell.column + right
      }
    end)
    |> List.filter(fn near ->
      near.row >= 0 and near.row < board.side and near.column >= 0 and near.column < board.side
    end)
end

fn open(board :: Board, pending :: List<Cell>, shown :: Map<Cell, Int>) -> Map<Cell, Int> do
  case pending do
    [] -> shown
    cell :: rest when shown.has_key(cell) -> open(board, rest, shown)
    cell :: rest ->
      let neighbours = around(board, cell)
      case neighbours.count(fn near -> board.mines.contains(near) end) do
        0 -> open(board, neighbours ++ rest, shown.put(cell, 0))
        danger -> open(board, rest, shown.put(cell, danger))
      end
  end
end

fn symbol(None) = "#"
fn symbol(Some(0)) = "."
fn symbol(Some(danger)) = Int.to_string(danger)

pub fn run(size :: Int) -> String do
  let mines = for n in 0..size * size when (n * n * 31 + n * 7) % 101 < 9 do
    Cell {
      row: n / size,
      column: n % size
    }
  end
  let board = Board {
    side: size,
    mines: Set.from_list(mines)
  }
  let clicks = for n in 0..size * 2 do
    Cell {
      row: n * 7 % size,
      column: n * n / 3 % size
    }
  end
  let shown = clicks
    |> List.filter(fn cell -> not board.mines.contains(cell) end)
    |> List.reduce(%{}, fn shown, cell -> open(board, [cell], shown) end)
  let rows = for row in 0..size do
    (0..size)
      .map(fn column ->
        symbol(shown.find(Cell {
          row: row,
          column: column
        }))
      end)
      .join("")
  end
  "${shown.size()} open\n${rows.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
