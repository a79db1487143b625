# Read flight itineraries from JSON, and write flight times and risky connections as JSON.
let airports = ["LHR", "JFK", "DXB", "SIN", "FRA", "DEL", "GRU"]

let utc_offsets = %{
  "LHR" => 0,
  "JFK" => -300,
  "DXB" => 240,
  "SIN" => 480,
  "FRA" => 60,
  "DEL" => 330,
  "GRU" => -180
}

let shortest_changes = %{"LHR" => 90, "JFK" => 120, "DEL" => 100}

struct Stop do
  airport :: String
  day :: Int
  time :: String
end deriving(Json)

struct Leg do
  flight :: String
  departure :: Stop
  arrival :: Stop
end deriving(Json)

struct Journey do
  booking :: String
  legs :: List<Leg>
end deriving(Json)

fn two_digits(n :: Int) = "${n}".pad_start(2, "0")

fn stop_json(place :: Int, utc :: Int) do
  let airport = airports.get(place % 7)
  let local = utc + utc_offsets.get(airport)
  json {
    airport: airport,
    day: local / 1440,
    time: "${two_digits(local / 60 % 24)}:${two_digits(local % 60)}"
  }
end

fn journey_json(n :: Int) do
  let legs = for k in 0..2 + n % 3 do
    let start = 1440 + n * 95 + k * 700
    let stop = start + 180 + (n * 83 + k * 211) % 500
    json {
      flight: "MX${100 + (n * 7 + k) % 800}",
      departure: stop_json(n + k * 2, start),
      arrival: stop_json(n + k * 2 + 2, stop)
    }
  end
  json { booking: "B${1000 + n}", legs: legs }
end

fn utc(stop :: Stop) -> Int do
  let [hours, minutes] = stop.time.split(":").filter_map(String.to_int)
  stop.day * 1440 + hours * 60 + minutes - utc_offsets.get(stop.airport)
end

fn warning(inbound :: Leg, outbound :: Leg) -> String? do
  let airport = inbound.arrival.airport
  let wait = utc(outbound.departure) - utc(inbound.arrival)
  if wait < shortest_changes.get_or(airport, 60) do
    Some("only ${wait} minutes for ${outbound.flight} in ${airport}")
  else if wait > 300 and outbound.departure.day > inbound.arrival.day do
    Some("a night in ${airport}")
  else
    None
  end
end

fn review(journey :: Journey) do
  let legs = journey.legs
  let flying = legs.map(fn leg -> utc(leg.arrival) - utc(leg.departure) end).sum()
  let route = legs.head().departure.airport :: legs.map(fn leg -> leg.arrival.airport end)
  let warnings = legs.zip(legs.tail()).filter_map(fn ((a, b)) -> warning(a, b) end)
  json {
    booking: journey.booking,
    route: route.join("-"),
    flying: "${flying / 60}h${two_digits(flying % 60)}",
    warnings: warnings
  }
end

pub fn run(size :: Int) -> String do
  let journeys :: List<Journey> = Json.decode(Json.encode((0..size).map(journey_json))).unwrap()
  Json.encode(journeys.map(review))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
