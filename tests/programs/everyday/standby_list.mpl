# Assign standby seats by reason, status, fare and time, without splitting parties.
let causes = ["cancelled", "missed connection", "earlier flight", "staff"]

let statuses = ["platinum", "gold", "silver", "none"]

let surnames = ["Okafor", "Lindqvist", "Tanaka", "Moreau", "Silva", "Novak", "Haddad"]

struct Booking do
  name :: String
  flight :: String
  cause :: String
  status :: String
  fare :: Int
  checked_in :: Int
  party :: Int
end

fn booking(n :: Int) -> Booking do
  Booking {
    name: "${surnames.get(n % 7)}/${n}",
    flight: "MX${100 + n * 13 % 29}",
    cause: causes.get(n * n / 5 % 4),
    status: statuses.get(Math.min(n * 7 % 9, 3)),
    fare: 80 + n * 31 % 6 * 45,
    checked_in: n * 7919 % 600,
    party: 1 + n * n % 11 % 4
  }
end

fn priority(booking :: Booking) do
  (
    causes.index_of(booking.cause).unwrap(),
    statuses.index_of(booking.status).unwrap(),
    -booking.fare,
    booking.checked_in
  )
end

fn allot(waiting :: List<Booking>, seats :: Int) -> (List<Booking>, List<Booking>) do
  let (_, seated, left) = waiting
    .sort_by(priority)
    .reduce((seats, [], []), fn ((free, seated, left), booking) ->
      if booking.party <= free do
        (free - booking.party, seated.append(booking), left)
      else
        (free, seated, left.append(booking))
      end
    end)
  (seated, left)
end

fn names(bookings :: List<Booking>) -> String = bookings
  .map(fn booking -> booking.name end)
  .join(" ")

pub fn run(size :: Int) -> String do
  let flights = (0..size).map(booking).group_by(fn booking -> booking.flight end)
  let results = for {flight, waiting} in flights do
    let (seated, left) = allot(waiting, 5 + waiting.length() * 3 / 2)
    (flight, seated, left)
  end
  let lines = for (flight, seated, left) in results.sort_by(fn ((flight, _, left)) ->
    (-left.length(), flight)
  end) do
    let called = seated.sort_by(fn booking -> (-booking.party, booking.name) end)
    "${flight} calls ${names(called)}; ${left.length()} wait, first ${names(left.take(3))}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
