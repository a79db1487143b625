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
  println("${List.collect(Scores { by_name: %{"a" => 1} })}")
end
