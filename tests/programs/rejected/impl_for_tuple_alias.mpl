type Pair = (Int, Int)

interface Area do
  fn area(self) -> Int
end

impl Area for Pair do
  fn area(self) = 0
end

fn main() = 1
