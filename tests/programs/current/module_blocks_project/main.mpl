import Math
import Shop.Cart
import Tax

pub module Currency do
  pub fn symbol() -> String = "EUR"
end

fn main() do
  println("${Tax.rate()} ${Cart.total(100)} ${Math.abs(-1)}")
end
