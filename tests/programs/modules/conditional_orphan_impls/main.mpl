# These impls fit only some values, so generic code in an earlier module gets them as dictionaries.
import Early

type Cents = Amount<Int>

impl Display for Cents do
  fn to_string(self) = "${self.value / 100}"
end

impl Display for Cell do
  fn to_string(self) = "${self.value * self.value}"
end

fn main() do
  println("${Early.show(Amount { value: 200 })} ${Early.show(Cell { value: 3 })}")
end
