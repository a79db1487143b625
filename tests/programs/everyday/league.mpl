# Rank a league table by points, then goal difference, then goals, then name.
struct Game do
  home :: String
  away :: String
  home_goals :: Int
  away_goals :: Int
end

struct Standing do
  team :: String
  won :: Int
  drawn :: Int
  lost :: Int
  scored :: Int
  conceded :: Int
end

fn season(size :: Int) -> List<Game> do
  let rounds = for a in 0..size do
    for b in 0..size when a != b do
      Game {
        home: "Team ${a}",
        away: "Team ${b}",
        home_goals: (a * 7 + b * b) % 5,
        away_goals: (a * b + b) % 4
      }
    end
  end
  rounds.flatten()
end

fn record(table :: Map<String, Standing>, team :: String, scored :: Int, conceded :: Int) do
  let before = case table.find(team) do
    Some(standing) -> standing
    None -> Standing {
      team: team,
      won: 0,
      drawn: 0,
      lost: 0,
      scored: 0,
      conceded: 0
    }
  end
  let counted = case compare(scored, conceded) do
    Greater -> %{before | won: before.won + 1}
    Equal -> %{before | drawn: before.drawn + 1}
    Less -> %{before | lost: before.lost + 1}
  end
  table.put(team, %{counted | scored: before.scored + scored, conceded: before.conceded + conceded})
end

fn points(standing :: Standing) -> Int = 3 * standing.won + standing.drawn

pub fn run(size :: Int) -> String do
  let table = season(size).reduce(%{}, fn table, game ->
    table
      |> record(game.home, game.home_goals, game.away_goals)
      |> record(game.away, game.away_goals, game.home_goals)
  end)
  let ranked = table
    .values()
    .sort_by(fn s -> (-points(s), s.conceded - s.scored, -s.scored, s.team) end)
  let lines = for (i, s) in ranked.enumerate() do
    "${i + 1}. ${s.team.pad_end(10)} ${s.won}-${s.drawn}-${s.lost} ${s.scored}:${s.conceded} ${points(s)}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
