# Read fantasy football statistics and teams from JSON, and write the week's scores as JSON.
import League
from Sample import week_text
from Scoring import points, score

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
