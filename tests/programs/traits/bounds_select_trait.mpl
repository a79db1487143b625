# If several traits have a method, the bound on the type parameter selects the trait.
interface Printable do
  fn to_string(self) -> String
end

struct P do
  x :: Int
end deriving(Debug)

impl Printable for P do
  fn to_string(self) = "printable"
end

impl Display for P do
  fn to_string(self) = "display"
end

impl Printable for Int do
  fn to_string(self) = "an int"
end

fn shown<T>(x :: T) -> String where T: Printable do
  to_string(x)
end

fn displayed<T>(x :: T) -> String where T: Display do
  to_string(x)
end

fn method<T>(x :: T) -> String where T: Printable do
  x.to_string()
end

fn by_display<T>(x :: T) -> String where T: Display do
  x.to_string()
end

fn all<T>(xs :: List<T>) -> List<String> where T: Printable do
  xs.map(to_string)
end

fn all_displayed<T>(xs :: List<T>) -> List<String> where T: Display do
  xs.map(to_string)
end

fn main() do
  let p = P { x: 1 }
  println(
    "${shown(p)} ${displayed(p)} ${method(p)} ${by_display(p)} ${all([p])} ${all_displayed([p])} ${p}"
  )
  println("${shown(1)} ${displayed(1)} ${method(1)} ${by_display(1)}")
end
