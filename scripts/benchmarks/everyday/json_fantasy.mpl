# Read fantasy football statistics and teams from JSON, and write the week's scores as JSON.
let positions = ["keeper", "back", "back", "middle", "middle", "forward"]

let goal_points = %{"keeper" => 8, "back" => 6, "middle" => 5, "forward" => 4}

struct Player do
  name :: String
  position :: String
  minutes :: Int
  goals :: Int
  booked :: Bool
end deriving(Json)

struct Team do
  manager :: String
  captain :: String
  starters :: List<String>
  bench :: List<String>
end deriving(Json)

struct Week do
  players :: List<Player>
  teams :: List<Team>
end deriving(Json)

struct Score do
  manager :: String
  points :: Int
  substitutes :: List<String>
end deriving(Json)

fn week_text(size :: Int) -> String do
  let players = for n in 0..120 do
    Player {
      name: "p${n}",
      position: positions.get(n % 6),
      minutes: n * 5 % 7 * 15,
      goals: n * n % 11 / 4,
      booked: n % 9 == 0
    }
  end
  let teams = for n in 0..size do
    let squad = (0..15).map(fn k -> "p${(n * 17 + k * 7) % 120}" end)
    Team {
      manager: "m${n}",
      captain: squad.get(n % 11),
      starters: squad.take(11),
      bench: squad.drop(11)
    }
  end
  Json.encode(Week {
    players: players,
    teams: teams
  })
end

fn points(player :: Player) -> Int do
  let appearance = if player.minutes >= 60 do
    2
  else
    1
  end
  let penalty = if player.booked do
    1
  else
    0
  end
  appearance + player.goals * goal_points.get(player.position) - penalty
end

# Starters who did not play are replaced from the bench, in its order; the captain counts twice.
fn score(team :: Team, earned :: Map<String, Int>) -> Score do
  let playing = team.starters.filter(fn name -> earned.has_key(name) end)
  let substitutes = team.bench
    .filter(fn name -> earned.has_key(name) end)
    .take(11 - playing.length())
  let total = (playing ++ substitutes).map(fn name -> earned.get(name) end).sum()
  Score {
    manager: team.manager,
    points: total + earned.get_or(team.captain, 0),
    substitutes: substitutes
  }
end

pub fn run(size :: Int) -> String do
  let week :: Week = Json.decode(week_text(size)).unwrap()
  let earned = Map.from_list(for p in week.players when p.minutes > 0 do
    (p.name, points(p))
  end)
  Json.encode(week.teams.map(fn team -> score(team, earned) end).sort_by(fn s -> -s.points end))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
