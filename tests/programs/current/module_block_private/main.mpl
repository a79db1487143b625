import Tax
from Tax import rate

fn main() do
  println("${Tax.rate() + rate()}")
end
