# Find the busiest routes and the stations that run empty in a CSV of bike rentals.
struct Trip do
  origin :: String
  goal :: String
  minutes :: Int
  member :: Bool
end

fn station(n :: Int) -> String do
  ["Harbour", "Zoo", "Old Town", "Campus", "Market", "Airport", "Park", "Arena", "Mill"].get(n % 9)
end

fn table(size :: Int) -> String do
  let lines = for n in 0..size do
    let rider = if n % 3 == 0 do
      "casual"
    else
      "member"
    end
    "${n},${station(n * n % 101)},${station(n * 13 % 47)},${n * 17 % 53},${rider}"
  end
  ("id,from,to,minutes,rider" :: lines).join("\n")
end

fn trip(row :: Map<String, String>) -> Trip do
  Trip {
    origin: row.get("from"),
    goal: row.get("to"),
    minutes: row.get("minutes").to_int().unwrap(),
    member: row.get("rider") == "member"
  }
end

fn describe(origin :: String, goal :: String, trips :: List<Trip>) -> String do
  let count = trips.length()
  let median = trips.map(fn t -> t.minutes end).sort().get(count / 2)
  let members = 100 * trips.count(fn t -> t.member end) / count
  "${origin} to ${goal}: ${count} trips, median ${median} min, ${members}% members"
end

pub fn run(size :: Int) -> String do
  let trips = Csv.rows(table(size)).unwrap().map(trip).filter(fn t -> t.minutes >= 2 end)
  let routes = trips.group_by(fn t -> (t.origin, t.goal) end).to_list()
  let ranked = routes.sort_by(fn ((route, group)) -> (-group.length(), route) end)
  let busiest = for ((origin, goal), group) in ranked.take(25) do
    describe(origin, goal, group)
  end
  let taken = trips.map(fn t -> t.origin end).frequencies()
  let returned = trips.map(fn t -> t.goal end).frequencies()
  let short = for (name, count) in taken.to_list().sort() when count > returned.get_or(name, 0) do
    "${name} needs ${count - returned.get_or(name, 0)} bikes"
  end
  (busiest ++ short).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
