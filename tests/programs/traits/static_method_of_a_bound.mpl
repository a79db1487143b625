# Display also has `to_string`, but the bound `T: Printable` selects Printable's static function.
interface Printable do
  fn to_string(x: A) -> Self
end

struct P do
  x :: Int
end

impl Printable for P do
  fn to_string(x) = P { x: 3 }
end

fn show<T>(x :: T) -> T where T: Printable = to_string(x)

fn main() do
  println("${show(P { x: 1 })}")
end
