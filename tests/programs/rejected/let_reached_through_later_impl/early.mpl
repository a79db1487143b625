pub struct Point do
  x :: Int
end

let origin = "${[Point { x: 0 }]}"

pub fn text() = origin
