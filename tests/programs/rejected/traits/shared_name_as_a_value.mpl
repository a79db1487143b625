interface Printable do
  fn to_string(self) -> String
end
impl Printable for Int do
  fn to_string(self) = "an int"
end
fn all(xs) = xs.map(to_string)
fn main() = println("${all([1])}")
