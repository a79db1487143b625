# The rules for scores.
import League

let goal_points = %{"keeper" => 8, "back" => 6, "middle" => 5, "forward" => 4}

pub struct Score do
  manager :: String
  points :: Int
  substitutes :: List<String>
end deriving(Json)

pub fn points(player :: Player) -> Int do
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
pub fn score(team :: Team, earned :: Map<String, Int>) -> Score do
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
