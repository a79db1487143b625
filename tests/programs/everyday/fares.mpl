# Find the cheapest flights from one airport to all others with Dijkstra's algorithm.
struct Flight do
  to :: String
  price :: Int
end

struct Trip do
  price :: Int
  stops :: List<String>
end

type Trips = Map<String, Trip>

fn timetable(size :: Int) -> Map<String, List<Flight>> do
  let airports = for n in 0..size do
    let flights = for i in 1..5 do
      Flight {
        to: "A${(n * i + i * i) % size}",
        price: 30 + (n * 7919 + i * 131) % 200
      }
    end
    ("A${n}", flights)
  end
  Map.from_list(airports)
end

fn offer(open :: Trips, trip :: Trip, flight :: Flight) -> Trips do
  let price = trip.price + flight.price
  case open.find(flight.to) do
    Some(known) when known.price <= price -> open
    _ -> open.put(flight.to, Trip {
      price: price,
      stops: trip.stops.append(flight.to)
    })
  end
end

fn search(flights :: Map<String, List<Flight>>, open :: Trips, done :: Trips) -> Trips do
  case open.to_list().min_by(fn ((_, trip)) -> trip.price end) do
    None -> done
    Some((airport, trip)) ->
      let done = done.put(airport, trip)
      let open = flights.get(airport)
        |> List.filter(fn flight -> not done.has_key(flight.to) end)
        |> List.reduce(open.delete(airport), fn open, flight -> offer(open, trip, flight) end)
      search(flights, open, done)
  end
end

pub fn run(size :: Int) -> String do
  let trips = search(
    timetable(size),
    %{
      "A0" => Trip {
        price: 0,
        stops: ["A0"]
      }
    },
    %{}
  ).values()
  let total = trips.map(fn trip -> trip.price end).sum()
  "${trips.length()} airports for ${total}; the dearest: ${trips.last().stops.join(" > ")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
