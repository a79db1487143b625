# A program may define its own type named `Decimal`, with its own trait impls.
struct Decimal do
  digits :: Int
end deriving(Display)

interface Rounding do
  fn round(self, places :: Int) -> Int
end

impl Rounding for Decimal do
  fn round(self, places) = self.digits + places
end

impl Add for Decimal do
  fn add(self, other) = Decimal { digits: self.digits + other.digits }
end

fn f(d :: Decimal) -> Int = d.digits

fn main() do
  more()
  let d = Decimal { digits: 3 }
  println("${d} ${f(d)} ${d.round(1)} ${Decimal.round(d, 2)} ${d + d} ${2.5.round(0)}")
end

impl Ord for Decimal do
  fn lt(self, other) = self.digits > other.digits
end

impl Neg for Decimal do
  fn neg(self) = Decimal { digits: 0 - self.digits }
end

fn least(a, b) = if a < b do
  a
else
  b
end

pub fn more() do
  println(
    "${least(Decimal { digits: 3 }, Decimal { digits: 4 })} ${-Decimal { digits: 3 }} ${Decimal { digits: 3 } < Decimal { digits: 4 }}"
  )
end
