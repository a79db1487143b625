pub struct Cart do
  owner :: String
  total :: Int
end

pub struct Receipt do
  cents :: Int
end

pub struct Point do
  x :: Int
  y :: Int
end

pub type Size do
  Small
  Large
end

pub type Colour do
  Red
  Green
  Blue
end

service Counter do
  fn init(start :: Int) = start

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end

  call Peek() :: Int do |count|
    (count, count)
  end
end

@python("tax.rate") pub fn rate() -> Int

@step pub fn charge(cents :: Int) -> String = "real"

@step pub fn refund(cents :: Int) -> String = "real"

pub fn settle() = refund(1)

pub fn version() = "v1"

pub fn cart() = Cart {
  owner: "ada",
  total: 1
}

pub fn add(cart :: Cart) = %{cart | total: cart.total + 1}

pub fn receipt() = Receipt { cents: 1 }

pub fn point() = Point {
  x: 1,
  y: 2
}

pub fn price() = 1

pub fn size() = Large

pub fn colour() = Blue

pub fn waits_in_v1() do
  Timer.sleep(1)
  1
end

pub fn waits_in_v2() = 1

pub fn fail() -> Int = panic("in v1")
