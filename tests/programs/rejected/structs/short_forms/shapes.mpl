pub struct Point do
  x :: Int
end

struct Secret do
  x :: Int
end

pub type Shape do
  Dot
end
