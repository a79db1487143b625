struct Tag<T> do
end deriving()

impl Display for Tag where T: Default, T: Display do
  fn to_string(self) = "${T.default()}"
end

fn shown(value) = "${value}"

fn main() do
  println("${Tag {}}")
  println("${[Tag {}]}")
  println(shown(Tag {}))
end
