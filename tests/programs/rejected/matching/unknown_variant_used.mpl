# Names bound by an unknown variant are not also reported as undefined.
type Color do
  Red
  Green
end
fn same(color) do
  case color do
    Red -> Red
    Blue -> Blue
  end
end
fn main() do
  println("${same(Red)}")
end
