type Point = (Int, Int)

impl Display for Point do
  fn to_string(self) = "point"
end

impl Ord for Point do
  fn lt(self, other) = Tuple.first(self) > Tuple.first(other)
end

fn pair(a, b) = "${(a, b)}"

fn less(a, b) = (a, 0) < (b, 0)

fn labelled(a) = "${("label", a)} ${a}"

fn main() = ()
