# Allocate each district's seats by the D'Hondt method from a CSV of polling station results.
let parties = ["Labour", "Greens", "Liberals", "Farmers", "Pirates", "Unity"]

let threshold_percent = 5

fn station_line(n :: Int) -> String do
  let district = n / 8
  let votes = for index in 0..parties.length() do
    "${(40 + (district * (index + 3) * 37 + n * n % 29) % 400) / (index + 1)}"
  end
  "\"School ${n}, hall\",District ${district + 1},${5 + district % 7},${votes.join(",")}"
end

fn count_votes(stations :: List<Map<String, String>>) -> List<(String, Int)> do
  for party in parties do
    (party, stations.map(fn station -> station.get(party).to_int().unwrap() end).sum())
  end
end

fn share_out(votes :: List<(String, Int)>, seats :: Int) -> Map<String, Int> do
  let total = votes.map(fn ((_, count)) -> count end).sum()
  let quotients = for (party, count) in votes when count * 100 >= total * threshold_percent do
    (1..seats + 1).map(fn divisor -> (count.to_float() / divisor.to_float(), party) end)
  end
  quotients.flatten()
    |> List.sort_by(fn ((quotient, _)) -> -quotient end)
    |> List.take(seats)
    |> List.map(fn ((_, party)) -> party end)
    |> List.frequencies
end

fn result_row(label :: String, seats :: Map<String, Int>) -> List<String> do
  label :: parties.map(fn party -> "${seats.get_or(party, 0)}" end)
end

pub fn run(size :: Int) -> String do
  let text = "station,district,seats,${parties.join(",")}\n"
    <> (0..size).map(station_line).join("\n")
  let districts = Csv.rows(text).unwrap().group_by(fn row -> row.get("district") end)
  let results = districts.map_values(fn stations ->
    share_out(count_votes(stations), stations.head().get("seats").to_int().unwrap())
  end)
  let council = results
    .values()
    .reduce(%{}, fn (sums, seats) -> Map.merge_with(sums, seats, fn a, b -> a + b end) end)
  let rows = for {district, seats} in results do
    result_row(district, seats)
  end
  Csv.encode(["district" :: parties] ++ rows ++ [result_row("Council", council)])
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
