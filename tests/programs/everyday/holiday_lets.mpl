# Choose the non-overlapping bookings for a holiday cottage that maximize the rent.
struct Request do
  guest :: String
  arrival :: Int
  departure :: Int
  rent :: Int
end

fn request(n :: Int, days :: Int) -> Request do
  let arrival = n * 7919 % days
  let nights = 2 + n * n % 13
  Request {
    guest: "guest ${n}",
    arrival: arrival,
    departure: arrival + nights,
    rent: nights * (60 + n * 37 % 45)
  }
end

# For each day, return the maximum income so far and the stay that ends on that day.
fn plan(requests :: List<Request>, last_day :: Int) -> List<(Int, Request?)> do
  let leaving = requests.group_by(fn r -> r.departure end)
  (1..last_day + 1).to_list().reduce([(0, None)], fn best, day ->
    let (so_far, _) = best.last()
    let choice = leaving.get_or(day, []).reduce((so_far, None), fn ((most, chosen), r) ->
      let (before, _) = best.get(r.arrival)
      if before + r.rent > most do
        (before + r.rent, Some(r))
      else
        (most, chosen)
      end
    end)
    best.append(choice)
  end)
end

fn accepted(_, 0, later) = later
fn accepted(best :: List<(Int, Request?)>, day, later) do
  case best.get(day) do
    (_, Some(r)) -> accepted(best, r.arrival, r :: later)
    (_, None) -> accepted(best, day - 1, later)
  end
end

pub fn run(size :: Int) -> String do
  let requests = for n in 0..size do
    request(n, size / 2 + 1)
  end
  let last_day = requests.map(fn r -> r.departure end).max().unwrap()
  let best = plan(requests, last_day)
  let lines = for r in accepted(best, last_day, []) do
    "days ${r.arrival} to ${r.departure}: ${r.guest} pays ${r.rent}"
  end
  let (total, _) = best.last()
  lines.append("total ${total}").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
