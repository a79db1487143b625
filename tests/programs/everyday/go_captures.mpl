# Play stones on a Go board, capturing groups without liberties and rejecting suicide moves.
let side = 13

type Point = (Int, Int)

type Board = Map<Point, String>

fn neighbours((x, y) :: Point) -> List<Point> do
  [(x - 1, y), (x + 1, y), (x, y - 1), (x, y + 1)].filter(fn ((a, b)) ->
    a >= 0 and a < side and b >= 0 and b < side
  end)
end

# Return the stones of a group that has no liberties, or an empty list otherwise.
fn smothered(_, _, [], group) = Set.to_list(group)
fn smothered(board :: Board, colour :: String, (point :: rest), group) do
  let around = neighbours(point)
  if around.any(fn other -> not board.has_key(other) end) do
    return []
  end
  let more = around.filter(fn other -> board.get(other) == colour and not group.contains(other) end)
  smothered(board, colour, more ++ rest, more.reduce(group, Set.add))
end

fn dead_group(board :: Board, point :: Point) -> List<Point> = smothered(
  board,
  board.get(point),
  [point],
  Set.from_list([point])
)

fn place(board :: Board, point :: Point, colour :: String) -> (Board, Int)? do
  if board.has_key(point) do
    return None
  end
  let placed = board.put(point, colour)
  let taken = neighbours(point)
    |> List.filter(fn other -> placed.get_or(other, colour) != colour end)
    |> List.flat_map(fn other -> dead_group(placed, other) end)
    |> List.uniq
  if taken.is_empty() and not dead_group(placed, point).is_empty() do
    None
  else
    Some((taken.reduce(placed, Map.delete), taken.length()))
  end
end

fn play(game :: Int) -> String do
  let start = (%{}, "X", %{"X" => 0, "O" => 0})
  let (board, _, prisoners) = (0..300).to_list().reduce(start, fn ((board, colour, prisoners), n) ->
    let spot = (n * n * 31 + n * 7919 + game * (n + 5) * 101) % 1009 % (side * side)
    case place(board, (spot % side, spot / side), colour) do
      Some((board, taken)) ->
        let other = if colour == "X" do
          "O"
        else
          "X"
        end
        (board, other, prisoners.put(colour, prisoners.get(colour) + taken))
      None -> (board, colour, prisoners)
    end
  end)
  let rows = for y in 0..side do
    (0..side).map(fn x -> board.get_or((x, y), ".") end).join("")
  end
  "X took ${prisoners.get("X")}, O took ${prisoners.get("O")}\n${rows.join("\n")}"
end

pub fn run(size :: Int) -> String = (0..size).map(play).join("\n\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
