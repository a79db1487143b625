# Read team calendars from JSON, and write the times when all members are free as JSON.
let day_start = 8 * 60

let day_end = 18 * 60

struct Span do
  start :: String
  stop :: String
end deriving(Json)

struct Member do
  name :: String
  busy :: List<Span>
end deriving(Json)

struct Team do
  name :: String
  minutes :: Int
  members :: List<Member>
end deriving(Json)

fn clock(time :: Int) = "${"${time / 60}".pad_start(2, "0")}:${"${time % 60}".pad_start(2, "0")}"

fn minutes(text :: String) -> Int do
  let (hours, rest) = text.split_once(":").unwrap()
  hours.to_int().unwrap() * 60 + rest.to_int().unwrap()
end

fn time_span(start :: Int, stop :: Int) = Span {
  start: clock(start),
  stop: clock(stop)
}

fn member(n :: Int) -> Member do
  let busy = for i in 0..1 + n % 4 do
    let start = day_start + (n * n + i * 11) % 36 * 15
    time_span(start, start + 15 + (n + i) % 4 * 15)
  end
  Member {
    name: "person ${n}",
    busy: busy
  }
end

fn make_team(n :: Int) = Team {
  name: "team ${n}",
  minutes: 30 + n % 3 * 15,
  members: (n * 5..n * 5 + 3 + n % 3).map(member)
}

fn free_times(team :: Team) -> List<Span> do
  let busy = team.members
    |> List.flat_map(fn member -> member.busy end)
    |> List.map(fn span -> (minutes(span.start), minutes(span.stop)) end)
    |> List.sort
  let spans = busy.append((day_end, day_end))
  let (gaps, _) = spans.reduce(([], day_start), fn ((gaps, since), (start, stop)) ->
    (gaps.append((since, start)), Math.max(since, stop))
  end)
  for (start, stop) in gaps when stop - start >= team.minutes do
    time_span(start, stop)
  end
end

pub fn run(size :: Int) -> String do
  let document = Json.encode((0..size).map(make_team))
  let teams :: List<Team> = Json.decode(document).unwrap()
  Json.encode(Map.from_list(teams.map(fn team -> (team.name, free_times(team)) end)))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
