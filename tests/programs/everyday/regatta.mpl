# Score a regatta by corrected time, drop each boat's worst race, and break ties by placings.
let classes = [("Laser", 1100), ("Finn", 1050), ("Solo", 1140), ("Topper", 1365)]

let races = 6

struct Boat do
  sail :: String
  class :: String
  handicap :: Int
  seconds :: List<Int?>
end

struct Standing do
  boat :: Boat
  places :: List<Int>
  points :: Int
end

fn make_boat(n :: Int) -> Boat do
  let (class, handicap) = classes.get(n % 4)
  let seconds = for race in 0..races do
    if (n * 5 + race * 3) % 37 == 0 do
      None
    else
      Some((2400 + (n * n * 7 + race * n * 131 + race * 17) % 600) * handicap / 1000)
    end
  end
  Boat {
    sail: "GBR ${1000 + n * 37 % 9000}",
    class: class,
    handicap: handicap,
    seconds: seconds
  }
end

fn race_places(boats :: List<Boat>, race :: Int) -> Map<String, Int> do
  let finishers = boats.filter_map(fn boat ->
    boat.seconds.get(race).map(fn time -> (time * 1000 / boat.handicap, time, boat.sail) end)
  end)
  Map.from_list(finishers.sort().enumerate().map(fn ((i, (_, _, sail))) -> (sail, i + 1) end))
end

fn standing(boat :: Boat, results :: List<Map<String, Int>>, retired :: Int) -> Standing do
  let places = results.map(fn result -> result.get_or(boat.sail, retired) end)
  Standing {
    boat: boat,
    places: places,
    points: places.sum() - places.max().unwrap()
  }
end

pub fn run(size :: Int) -> String do
  let boats = (0..size).map(make_boat)
  let results = (0..races).map(fn race -> race_places(boats, race) end)
  let table = boats.map(fn boat -> standing(boat, results, size + 1) end)
    |> List.sort_by(fn row -> (row.points, row.places.sort(), row.places.last(), row.boat.sail) end)
  let lines = for (i, row) in table.enumerate() do
    let places = row.places.map(Int.to_string).join(" ")
    "${i + 1}. ${row.boat.sail} ${row.boat.class.pad_end(6)} ${row.points} (${places})"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
