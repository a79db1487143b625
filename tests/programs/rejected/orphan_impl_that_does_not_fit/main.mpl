# An earlier module has values that these impls do not fit. The runtime would call the second one.
import Early

type Cents = Amount<Int>

impl Display for Cents do
  fn to_string(self) = "${self.value / 100}"
end

impl Display for Cell do
  fn to_string(self) = "${self.value * self.value}"
end

fn main() do
  println(Early.texts())
  println("${Early.show(Amount { value: 200 })} ${Early.show(Cell { value: 3 })}")
end
