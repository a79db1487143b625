# Parameters of interface methods may be annotated with a single colon.
interface Scale do
  fn scale(self, by: Int) -> Int
  fn grow(self, by: Int, other :: Int) -> Int do
    self.scale(by) + other
  end
  fn from_parts(parts: List<Int>, name: String?) -> Self
end

struct P do
  x :: Int
end

impl Scale for P do
  fn scale(self, by :: Int) -> Int = self.x * by
  fn from_parts(parts, name) = P { x: parts.length() }
end

fn main() do
  println("${P { x: 2 }.scale(3)} ${P { x: 2 }.grow(3, 1)}")
  println("${P.from_parts([1, 2], None).x}")
end
