# A loop that rebuilds a struct can pass it to a generic function.
interface Sized do
  fn size(self) -> Int
end

struct A do
  n :: Int
end

struct B do
  m :: Int
end

impl Sized for A do
  fn size(self) -> Int = self.n
end

impl Sized for B do
  fn size(self) -> Int = self.m
end

fn big(x) = x.size() > 3

fn grow(a :: A) -> A = if big(a) do
  a
else
  grow(%{a | n: a.n + 1})
end

fn main() = println("${grow(A { n: 0 }).n} ${big(B { m: 1 })}")
