# Loops and the standard library pass dictionaries to the impls of Iterable and Iterator.
struct Rows<T> do
  lines :: List<String>
end

impl Iterable for Rows where T: FromJson do
  type Item = T
  type Iter = Iter<T>
  fn iter(self) = Iter.map(self.lines, fn line -> Json.decode(line).unwrap() end)
end

struct Cursor<T> do
  lines :: Iter<String>
end deriving()

impl Iterator for Cursor where T: FromJson do
  type Item = T
  fn next(self) -> T? = self.lines.next().map(fn line -> Json.decode(line).unwrap() end)
end

# The iterator that this impl returns needs a dictionary of its own.
struct Table<T> do
  lines :: List<String>
end

impl Iterable for Table where T: FromJson do
  type Item = T
  type Iter = Cursor<T>
  fn iter(self) -> Cursor<T> = Cursor { lines: Iter.from(self.lines) }
end

struct Scores do
  by_name :: Map<String, Int>
end

impl Iterable for Scores do
  type Item = (String, Int)
  type Iter = Map<String, Int>
  fn iter(self) = self.by_name
end

impl Iterable for Int do
  type Item = Int
  type Iter = Range
  fn iter(self) = 0..self
end

type Pair = (Int, Int)

impl Iterable for Pair do
  type Item = Int
  type Iter = List<Int>
  fn iter(self) = [Tuple.first(self), Tuple.second(self)]
end

impl Neg for Pair do
  fn neg(self) = (-Tuple.first(self), -Tuple.second(self))
end

fn negated(value) = -value

fn doubled<C>(items :: C) where C: Iterable<Int> = for item in items do
  item * 2
end

fn first_two(items) = List.collect(Iter.take(items, 2))

fn cursor(lines) -> Cursor<Float> = Cursor { lines: Iter.from(lines) }

fn main() do
  let numbers :: Rows<Int> = Rows { lines: ["1", "2", "3"] }
  let lists :: Table<List<Bool>> = Table { lines: ["[true]", "[]"] }
  println("${for n in numbers do n + 1 end} ${for list in lists do list.length() end}")
  println("${doubled(numbers)} ${doubled([4])} ${first_two(lists)} ${first_two(%{1 => 2})}")
  println("${Iter.sum(numbers)} ${Iter.sum(cursor(["0.5", "1"]))} ${Iterator.next(cursor(["2"]))}")
  println("${List.collect(Iter.zip(numbers, lists))} ${Set.collect(numbers)}")
  println("${List.collect(Iter.flat_map([1, 2], fn _ -> numbers end))}")
  println("${List.collect(Iter.from([7, 8]).zip(lists))} ${[numbers].map(Iter.count)}")
  println("${for n in 3 do n * 2 end} ${doubled(2)} ${Iter.sum(4)}")
  println("${for n in (1, 2) do n end} ${doubled(-(1, 2))} ${negated((3, 4))}")
  println("${List.collect(Scores { by_name: %{"a" => 1} })}")
end
