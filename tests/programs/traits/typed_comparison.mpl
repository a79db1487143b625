# Equality, ordering and hashing use dictionaries inside collections and fields, and in the library.
interface Unit do
  fn scale() -> Int
end

struct Metres do
end

struct Kilometres do
end

impl Unit for Metres do
  fn scale() = 1
end

impl Unit for Kilometres do
  fn scale() = -1000
end

# All three impls call a static method, so the class of a value is not enough.
struct Length<U> do
  n :: Int
end deriving(Debug)

impl Eq for Length where U: Unit do
  fn eq(self, other) = self.n * U.scale() / 10 == other.n * U.scale() / 10
end

impl Ord for Length where U: Unit do
  fn lt(self, other) = self.n * U.scale() / 10 < other.n * U.scale() / 10
end

impl Hash for Length where U: Unit do
  fn hash(self) = self.n * U.scale() / 10
end

struct Trip<T> do
  name :: String
  legs :: List<T>
end

type Chain<T> do
  End
  Link(T, Chain<T>)
end deriving(Eq, Ord, Hash)

# A type with only an impl of Eq has one hash, which needs no dictionary.
struct Mass<U> do
  n :: Int
end deriving(Hash)

impl Eq for Mass where U: Unit do
  fn eq(self, other) = U.scale() > 0
end

fn mass(n) -> Mass<Metres> = Mass { n: n }

fn m(n) -> Length<Metres> = Length { n: n }

fn km(n) -> Length<Kilometres> = Length { n: n }

fn ns<U>(lengths :: List<Length<U>>) = lengths.map(fn length -> length.n end)

fn same(a, b) = [(a, 1)] == [(b, 1)]

fn has(items, item) = items.contains(item)

fn smallest(items) = List.min(items)

fn ordering(a, b) = a.compare(b)

fn chain(n, item, rest) = if n == 0 do
  rest
else
  chain(n - 1, item, Link(item, rest))
end

fn main() do
  println("${Some(m(1)) == Some(m(2))} ${Some(km(1)) == Some(km(2))} ${[m(1)] != [m(2)]}")
  println("${same(m(1), m(2))} ${same(km(1), km(2))} ${same(1, 1)} ${same([m(1)], [m(2)])}")
  println("${%{"a" => m(1)} == %{"a" => m(2)}} ${%{"a" => m(1)} == %{"b" => m(1)}} ${[m(1)] == []}")
  println("${Trip { name: "a", legs: [m(1)] } == Trip { name: "a", legs: [m(2)] }}")
  println(
    "${(m(1), 2) < (m(2), 1)} ${(km(2), 2) < (km(1), 1)} ${[m(1)] <= [m(2)]} ${[m(1)] >= [m(2)]}"
  )
  println("${compare(m(1), m(2))} ${compare(km(1), km(2))} ${ordering([m(1)], [m(20)])}")
  println("${[m(1)].hash() == [m(2)].hash()} ${(km(1), 0).hash() == (km(2), 0).hash()}")

  let far = [km(1), km(3), km(2)]
  println("${ns(List.sort(far))} ${ns(List.sort([m(30), m(12), m(11)]))}")
  println("${List.sort_by([1, 3, 2], km)} ${List.min_by([1, 3, 2], km)} ${List.max_by([1, 3], km)}")
  println("${smallest(far)} ${List.max(far)} ${smallest([2, 1])} ${smallest(List.take(far, 0))}")
  println(
    "${List.contains([m(1)], m(2))} ${has([m(1)], m(2))} ${has(far, km(4))} ${has("ab", "b")}"
  )
  println("${List.index_of([m(20), m(1)], m(2))} ${ns(List.dedup([m(1), m(2), m(10)]))}")
  println("${[far, [km(0), km(5)]].map(List.sort).map(ns)}")
  println("${[mass(1)].hash() == [mass(2)].hash()}")

  let (long, other) = (chain(50000, m(1), End), chain(50000, m(2), End))
  println("${long == other} ${long < other} ${long.hash() == other.hash()}")
end
