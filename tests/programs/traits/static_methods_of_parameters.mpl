interface Width do
  fn width() -> Int
  fn doubled() -> Int do
    Self.width() * 2
  end
end

impl Width for Bool do
  fn width() = 1
end

impl Width for Int do
  fn width() = 8
  fn doubled() = Self.width() + 100
end

# The signature of this method does not mention `T`.
impl Width for Option where T: Width do
  fn width() = 1 + T.width()
end

type Pair<A, B> = (A, B)

impl Width for Pair where A: Width, B: Width do
  fn width() = A.width() + B.doubled()
end

fn width_of<T>(_value :: T) -> Int where T: Width = T.doubled()

interface Ring do
  fn zero() -> Self
  fn plus(self, other :: Self) -> Self
end

impl Ring for Int do
  fn zero() = 0
  fn plus(self, other) = self + other
end

fn total(items) = List.reduce(items, Ring.zero(), Ring.plus)

fn main() do
  println("${width_of(Some(Some(true)))} ${width_of(1)} ${width_of((true, 1))} ${Bool.doubled()}")
  println("${total([1, 2])}")
end
