import Tax
from Tax import secret

module Tax do
  fn secret() -> Int = 1

  pub fn outer() -> Int = helper()

  pub fn wrong() -> Int = "text"
end

module Other do
  pub fn one() -> Int = 1
end

fn helper() -> Int = 2

fn main() do
  println("${Tax.secret()}")
  println("${Other.one()}")
  println("${outer()}")
end
