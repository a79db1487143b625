from Shapes import Made, seven

impl Made for String do
  fn make(n :: Int) -> Self = "text ${n}"
end

fn main() = println(seven())
