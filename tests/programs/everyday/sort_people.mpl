# Sort people by city, then by descending age, then by name.
struct Person do
  name :: String
  city :: String
  age :: Int
end

fn people(size :: Int) -> List<Person> do
  let cities = ["Rome", "Paris", "Berlin", "Oslo", "Vienna"]
  for n in 0..size do
    Person {
      name: "Person ${n * 7919 % 10007}",
      city: cities.get(n * n % 5),
      age: n * 31 % 83
    }
  end
end

pub fn run(size :: Int) -> String do
  people(size)
    |> List.sort_by(fn person -> (person.city, -person.age, person.name) end)
    |> List.map(fn person -> "${person.name} (${person.age}), ${person.city}" end)
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
