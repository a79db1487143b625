service Mean do
  fn init() = (0, 0)
  cast Add(n :: Int) do |sum, count|
    (sum + n, count + 1)
  end
end

impl<T> Display for Box<T> do
  fn to_string(self) = "box"
end

fn left(point) do
  let Point { x, .. } = point
  x
end

fn moved(point) = Point { x: 1, ..point }
