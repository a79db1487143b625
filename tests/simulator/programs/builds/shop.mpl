pub struct Cart do
  total :: Int
  owner :: String
  coupon :: String = "none"
end

pub struct Receipt do
  cents :: Float
end

pub struct Point do
  y :: Int
  x :: Int
end

pub type Size do
  Huge
  Large
  Small
end

pub type Colour do
  Red
  Green
end

service Counter do
  fn init(start :: Int) = start

  call Next() :: Int do |count|
    (count + 2, count + 2)
  end

  call Peek() :: String do |count|
    (count, "${count}")
  end
end

@python("tax.rate") pub fn rate() -> Int

@step pub fn charge(cents :: Int) -> String = "real"

@step pub fn refund(cents :: Float) -> String = "real"

pub fn settle() = refund(1.0)

pub fn version() = "v2"

pub fn cart() = Cart {
  owner: "ada",
  total: 2
}

pub fn add(cart :: Cart) = %{cart | total: cart.total + 2}

pub fn receipt() = Receipt { cents: 1.0 }

pub fn point() = Point {
  x: 1,
  y: 2
}

pub fn price() = 1.0

pub fn size() = Huge

pub fn colour() = Red

pub fn waits_in_v1() = 2

pub fn waits_in_v2() do
  Timer.sleep(1)
  2
end

pub fn fail() -> Int = 2

pub fn added() = 2

pub fn closure(number :: Int) = fn -> number end
