# Grant meeting room requests by priority unless they conflict, and bill the teams.
struct Booking do
  team :: String
  rank :: Int
  room :: String
  day :: Int
  start :: Int
  stop :: Int
end

type Calendar = Map<(String, Int), List<Booking>>

fn request(n :: Int) -> Booking do
  let start = 480 + n * 7919 % 37 * 15
  Booking {
    team: "team ${n * 5 % 13}",
    rank: n * n % 3,
    room: ["Oak", "Elm", "Ash", "Yew"].get(n % 4),
    day: n / 29,
    start: start,
    stop: start + 30 + n % 5 * 15
  }
end

fn overlap(a :: Booking, b :: Booking) -> Bool = a.start < b.stop and b.start < a.stop

fn grant(calendar :: Calendar, wanted :: Booking) -> Calendar do
  let key = (wanted.room, wanted.day)
  let taken = calendar.get_or(key, [])
  if taken.any(fn other -> overlap(wanted, other) end) do
    calendar
  else
    calendar.put(key, taken.append(wanted))
  end
end

fn fee(booking :: Booking) -> Int do
  let rate = if booking.room == "Oak" do
    50
  else
    30
  end
  let late = Math.max(booking.stop - Math.max(booking.start, 1020), 0)
  (booking.stop - booking.start) * rate + late * 20
end

pub fn run(size :: Int) -> String do
  let granted = (0..size).map(request)
    |> List.sort_by(fn booking -> (-booking.rank, booking.start, booking.team) end)
    |> List.reduce(%{}, grant)
    |> Map.values
    |> List.flatten
  let bills = granted
    .group_by(fn booking -> booking.team end)
    .map_values(fn own -> own.map(fee).sum() end)
  let lines = for (team, cents) in bills
      .to_list()
      .sort_by(fn ((team, cents)) -> (-cents, team) end) do
    "${team}: ${cents}"
  end
  "${granted.length()} of ${size} granted\n${lines.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
