# Run a Swiss-system chess tournament without rematches, breaking ties by opponents' scores.
let rounds = 7

struct Player do
  id :: Int
  name :: String
  rating :: Int
  points :: Int
  opponents :: List<Int>
end

fn entrant(n :: Int) -> Player do
  Player {
    id: n,
    name: "Player ${n}",
    rating: 1400 + n * 137 % 900,
    points: 0,
    opponents: []
  }
end

fn pair_up(waiting :: List<Player>) -> List<(Player, Player)> do
  case waiting do
    [] -> []
    first :: rest ->
      let i = rest.find_index(fn other -> not first.opponents.contains(other.id) end).unwrap_or(0)
      (first, rest.get(i)) :: pair_up(rest.take(i) ++ rest.drop(i + 1))
  end
end

# A win is two points, a draw one.
fn white_points(white :: Player, black :: Player, round :: Int) -> Int do
  let edge = white.rating - black.rating + (white.id * 31 + black.id * 17 + round * 101) % 500 - 250
  if edge > 60 do
    2
  else if edge < -60 do
    0
  else
    1
  end
end

fn record(player :: Player, opponent :: Player, points :: Int) -> Player do
  %{player | points: player.points + points, opponents: player.opponents.append(opponent.id)}
end

fn play_round(players :: List<Player>, round :: Int) -> List<Player> do
  let order = players.sort_by(fn p -> (-p.points, -p.rating, p.name) end)
  pair_up(order).flat_map(fn ((white, black)) ->
    let points = white_points(white, black, round)
    [record(white, black, points), record(black, white, 2 - points)]
  end)
end

pub fn run(size :: Int) -> String do
  let players = (0..rounds).to_list().reduce((0..size * 2).map(entrant), play_round)
  let points = Map.from_list(players.map(fn p -> (p.id, p.points) end))
  let table = players
    |> List.map(fn p -> (p, p.opponents.map(fn id -> points.get(id) end).sum()) end)
    |> List.sort_by(fn ((p, strength)) -> (-p.points, -strength, -p.rating, p.name) end)
  let lines = for (i, (player, strength)) in table.enumerate() do
    "${i + 1}. ${player.name} (${player.rating}): ${player.points} points, opponents ${strength}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
