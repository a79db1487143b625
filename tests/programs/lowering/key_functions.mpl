# Key functions run once per element, in order, whether or not the call is inlined as a loop.
struct Person do
  name :: String
  age :: Int
end deriving(Json, Debug)

fn asked(person :: Person) -> Int do
  print("${person.name} ")
  person.age
end

fn named(people :: List<Person>) -> String = people.map(fn one -> one.name end).join("")

fn main() do
  let people = for (name, age) in [("a", 3), ("b", 1), ("c", 3), ("d", 1)] do
    Person {
      name: name,
      age: age
    }
  end
  let nobody = people.take(0)
  let nan = 0.0 / 0.0
  println(named(people.sort_by(asked)))
  println(named(people.sort_by(fn one -> (Some(-one.age), [one.name]) end)))
  println("${people.min_by(asked).unwrap().name}${people.max_by(asked).unwrap().name}")
  println("${nobody.min_by(asked)} ${nobody.sort_by(asked)} ${nobody.group_by(asked)}")
  println("${[nan, 2.0, 1.0].min_by(fn x -> x end)} ${[nan, 1.0, 2.0].max_by(fn x -> x end)}")
  println("${people.group_by(asked).map_values(named)} ${named(people.uniq_by(asked))}")
  println(
    people.take(2).sort_by(fn one -> -one.age end)
      |> Json.encode
  )
  println("${compare(1, 2)} ${compare("b", "a")} ${compare((asked(people.last()), "x"), (1, "x"))}")
  println("${[1, 2].contains(2)} ${"a;b".split(";").last()} ${"".split(";").head() == ""}")
end
