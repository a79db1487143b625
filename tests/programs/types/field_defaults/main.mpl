from Profiles import Bag, Profile

struct Stock do
  id :: Int
  count :: Int = 7
end deriving(Row, Debug)

struct Chain do
  next :: Chain? = Some(Chain { next: None })
end

type Mode do
  Fast
  Safe
end

struct Options do
  mode :: Mode = Safe
end

fn grow(profile :: Profile, 0) -> Profile = profile
fn grow(profile, n) = grow(%{profile | seen: List.append(profile.seen, n)}, n - 1)

fn main() do
  # An update in place must not change the default of the next literal.
  println("${grow(Profile { name: "a" }, 3).seen}")
  println("${Profile { name: "b", language: "de" }}")
  println("${Bag { last: Some(1) }} ${Set.add(Bag {}.items, "x")}")
  println("${Chain {}} ${Options {}.mode}")
  println("${Profile.from_json("{\"name\":\"c\",\"nick\":null,\"limits\":{}}")}")
  println("${Profile.from_json("{\"name\":\"c\",\"language\":null}")}")
  println("${Profile.from_json("{}")}")
  println("${Stock.from_row(%{"id" => "1"})} ${Stock.from_row(%{"id" => "1", "count" => "2"})}")
  println("${Stock.from_row(%{"id" => "1", "count" => Sql.null()})}")
end
