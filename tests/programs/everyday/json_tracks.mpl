# Read recorded tours from JSON, and write the distance and ascent of each as JSON.
struct Fix do
  lat :: Float
  lon :: Float
  height :: Int?
end deriving(Json)

struct Tour do
  name :: String
  fixes :: List<Fix>
end deriving(Json)

struct Summary do
  name :: String
  metres :: Int
  climb :: Int
end deriving(Json)

fn recording(size :: Int) -> String do
  let tours = for n in 0..size do
    let fixes = for i in 0..n % 9 + 8 do
      let height = if (n + i) % 7 == 0 do
        "null"
      else
        "${400 + (n + i * i * 13) % 90}"
      end
      "{\"lat\": 47.${100 + (n + i * 7) % 800}, \"lon\": 8.${100 + n * i % 800}, \"height\": ${height}}"
    end
    "{\"name\": \"tour ${n}\", \"fixes\": [${fixes.join(", ")}]}"
  end
  "[${tours.join(", ")}]"
end

fn distance(a :: Fix, b :: Fix) -> Float do
  let north = (b.lat - a.lat) * 111_200.0
  let east = (b.lon - a.lon) * 111_200.0 * Math.cos(a.lat * Math.pi / 180.0)
  Math.sqrt(north * north + east * east)
end

fn summary(tour :: Tour) -> Summary do
  let legs = for (a, b) in tour.fixes.zip(tour.fixes.tail()) do
    distance(a, b)
  end
  let heights = tour.fixes.filter_map(fn fix -> fix.height end)
  let rises = for (low, high) in heights.zip(heights.tail()) when high > low do
    high - low
  end
  Summary {
    name: tour.name,
    metres: Math.floor(legs.sum() + 0.5),
    climb: rises.sum()
  }
end

pub fn run(size :: Int) -> String do
  let tours :: List<Tour> = Json.decode(recording(size)).unwrap()
  let summaries = tours
    |> List.map(summary)
    |> List.sort_by(fn one -> (-one.climb, one.metres) end)
  Json.encode(summaries)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
