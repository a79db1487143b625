# Use structs with an optional field as map keys, and compare them.
struct Place do
  city :: String
  floor :: Int?
end

fn run(n :: Int) -> String do
  let places = for i in 0..n do
    Place {
      city: "city ${i % 60}",
      floor: if i % 4 == 0 do
        None
      else
        Some(i % 7)
      end
    }
  end
  let visits = places.reduce(%{}, fn seen, place ->
    seen.update(place, 1, fn count -> count + 1 end)
  end)
  let home = places.get(5)
  "${visits.size()} ${visits.get(home)} ${places.count(fn place -> place == home end)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
