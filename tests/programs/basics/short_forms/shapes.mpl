pub struct Point do
  x :: Int
  y :: Int
end

pub struct Box<T> do
  value :: T
  label :: String = "box"
end

pub type Spot = Point
