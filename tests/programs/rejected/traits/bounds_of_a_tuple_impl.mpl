type Weighted<T> = (T, Int)

impl Display for Weighted do
  fn to_string(self) = "${-Tuple.first(self)}"
end

fn known() = "${[("a", 1)]}"

fn later() = (fn weight -> "${("a", weight)}" end)(1)

fn other() = (fn weight -> "${("a", weight)}" end)("heavy")

fn main() = ()
