interface Show do
  fn show(self) -> String
end

impl Show for Int do
  fn show(self) = "int"
end

impl Show for String do
  fn show(self) = "string"
end

fn shown(value) = value.show()

fn main() do
  let (function, label) = (shown, "both")
  println("${label}: ${function(1)} ${function("a")}")
end
