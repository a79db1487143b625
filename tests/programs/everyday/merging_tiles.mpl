# Play 2048 by always choosing the move that leaves the most free cells.
type Board = List<List<Int>>

type Direction do
  Left
  Down
  Right
  Up
end

fn merge([]) = []
fn merge((a :: b :: rest)) when a == b = a + b :: merge(rest)
fn merge((a :: rest)) = a :: merge(rest)

fn slide(row :: List<Int>) -> List<Int> do
  let tiles = merge(row.filter(fn tile -> tile != 0 end))
  tiles ++ List.repeat(0, 4 - tiles.length())
end

fn transpose(board :: Board) -> Board do
  for column in 0..4 do
    board.map(fn row -> row.get(column) end)
  end
end

fn moved(board :: Board, direction :: Direction) -> Board do
  case direction do
    Left -> board.map(slide)
    Right -> board.map(fn row -> slide(row.reverse()).reverse() end)
    Up -> board
      |> transpose
      |> moved(Left)
      |> transpose
    Down -> board
      |> transpose
      |> moved(Right)
      |> transpose
  end
end

fn free(board :: Board) -> List<Int> do
  for (cell, tile) in board.flatten().enumerate() when tile == 0 do
    cell
  end
end

fn add_tile(board :: Board, turn :: Int) -> Board do
  let cells = free(board)
  let cell = cells.get(turn * 7919 % cells.length())
  board.set(cell / 4, board.get(cell / 4).set(cell % 4, 2))
end

fn play(board :: Board, turn :: Int, turns :: Int) -> (Board, Int) do
  if turn == turns do
    return (board, turn)
  end
  let filled = add_tile(board, turn)
  let best = [Left, Down, Right, Up]
    |> List.map(fn direction -> moved(filled, direction) end)
    |> List.filter(fn next -> next != filled end)
    |> List.max_by(fn next -> free(next).length() end)
  case best do
    Some(next) -> play(next, turn + 1, turns)
    None -> (filled, turn)
  end
end

pub fn run(size :: Int) -> String do
  let (board, turns) = play(List.repeat(List.repeat(0, 4), 4), 0, size)
  let rows = board.map(fn row -> row.map(fn tile -> "${tile}".pad_start(5) end).join("") end)
  "${turns} turns\n${rows.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
