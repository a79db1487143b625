pub interface Describe do
  fn describe(self) -> String
end

pub struct Square do
  side :: Int
end deriving(Json)

pub type Shape do
  Dot
  Circle(Int)
end

impl Describe for Square do
  fn describe(self) -> String = "square of ${self.side}"
end

impl Describe for Int do
  fn describe(self) -> String = "number ${self}"
end

pub interface Scale do
  fn scaler(self) -> Fun(Int) -> Int
end

impl Scale for Square do
  fn scaler(self) -> Fun(Int) -> Int = fn n -> n * self.side end
end

pub fn triple(n :: Int) -> Int = 3 * n

pub fn adder(step :: Int) = fn n -> n + step end

pub fn compose(first, second) = fn value -> second(first(value)) end

pub fn label<T>(value :: T) -> String where T: Describe = "a ${value.describe()}"

pub fn labeller<T>(value :: T) where T: Describe = fn -> value.describe() end

pub fn encoder(value) = fn -> Json.encode(value) end

pub fn total(items) = fn -> List.sum(items) end
