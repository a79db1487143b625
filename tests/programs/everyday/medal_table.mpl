# Award medals from a CSV of results, and build a team medal table with tied ranks.
struct Entry do
  event :: String
  team :: String
  score :: Int
  faults :: Int
end

fn result_line(n :: Int, events :: Int) -> String do
  let score = if n % 23 == 7 do
    "DNF"
  else
    "${500 + n * 7919 % 401 / 10}"
  end
  "\"Event ${n % events}, final\",Athlete ${n},Team ${(n * n / 7 + n) % 61},${score},${n / 3 % 4}"
end

fn entry(row :: Map<String, String>) -> Entry? do
  Some(Entry {
    event: row.get("event"),
    team: row.get("team"),
    score: row.get("score").to_int()?,
    faults: row.get("faults").to_int()?
  })
end

fn podium(entries :: List<Entry>) -> List<(Int, String)> do
  entries
    .sort_by(fn e -> (-e.score, e.faults, e.team) end)
    .take(3)
    .map(fn e -> e.team end)
    .enumerate()
end

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    result_line(n, 1 + size / 8)
  end
  let text = "event,athlete,team,score,faults\n" <> lines.join("\n")
  let events = Csv.rows(text).unwrap().filter_map(entry).group_by(fn e -> e.event end)
  let medals = events.values().flat_map(podium).frequencies()
  let teams = medals.keys().map(fn ((_, team)) -> team end).uniq()
  let table = teams
    |> List.map(fn team ->
      (team, medals.get_or((0, team), 0), medals.get_or((1, team), 0), medals.get_or((2, team), 0))
    end)
    |> List.sort_by(fn ((team, gold, silver, bronze)) -> (-gold, -silver, -bronze, team) end)
  let hauls = table.map(fn ((_, gold, silver, bronze)) -> (gold, silver, bronze) end)
  let rows = for (team, gold, silver, bronze) in table do
    let rank = hauls.index_of((gold, silver, bronze)).unwrap() + 1
    ["${rank}", team, "${gold}", "${silver}", "${bronze}"]
  end
  Csv.encode(["rank", "team", "gold", "silver", "bronze"] :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
