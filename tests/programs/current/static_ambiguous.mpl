interface Versioned do
  fn version() -> Int
  fn make() -> Self
end

impl Versioned for Int do
  fn version() -> Int = 1

  fn make() -> Self = 0
end

impl Versioned for String do
  fn version() -> Int = 2

  fn make() -> Self = ""
end

fn main() do
  println("${version()}")
  println("${make()}")
end
