# A name that a built-in interface shares with a library function, a field or another interface.

interface Bag do
  fn add(self, first :: Int, second :: Int) -> Int
  fn not(self) -> String
end

struct Sack do
  weight :: Int
end

impl Bag for Sack do
  fn add(self, first, second) = self.weight + first + second
  fn not(self) = "empty"
end

struct Source do
  next :: Fun() -> Int
  hash :: Fun() -> String
  compare :: Fun(Int, Int) -> Int
end

fn insert(target, item) = target.add(item)

fn fill(bag) = bag.add(1, 2)

fn negate(value) = value.not()

fn divide(a, b) = a.div(b, 2)

fn times(a, b) = a.mul(b)

fn read(source) = (source.next(), source.hash(), source.compare(1, 2))

fn main() do
  println("${insert(Set.new(), 1)} ${insert(1, 2)} ${fill(Sack { weight: 4 })}")
  println("${[1, 2].reduce(Set.new(), fn set, item -> set.add(item) end)}")
  println("${negate(true)} ${negate(Sack { weight: 0 })}")
  println("${divide(Decimal.from(1), Decimal.from(3))}")
  println("${times(2, 3)} ${[times(Expr.column("a"), Expr.column("b"))].length()}")
  let source = Source {
    next: fn -> 1 end,
    hash: fn -> "h" end,
    compare: fn a, b -> a + b end
  }
  println("${read(source)}")
end
