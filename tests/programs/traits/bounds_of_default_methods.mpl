# A bound of a default method applies only to its calls.
interface Zero do
  fn zero() -> Self
end

impl Zero for Float do
  fn zero() = 0.5
end

interface Source do
  type Item
  fn items(self) -> List<Self.Item>

  fn largest(self) -> Self.Item? where Self.Item: Ord do
    self.items().max()
  end

  fn total(self) -> Self.Item where Self.Item: Zero, Self.Item: Add do
    self.items().reduce(Self.Item.zero(), fn a, b -> a + b end)
  end

  fn converted<U>(self) -> List<U> where U: From<Self.Item> do
    self.items().map(fn item -> U.from(item) end)
  end

  fn label(self) -> String where Self: Display do
    "<${self}>"
  end
end

impl Source for List do
  type Item = T
  fn items(self) = self
end

fn summary<S>(source :: S) where S: Source = "${source.largest()} ${source.total()}"

fn count<S>(source :: S) where S: Source = source.items().length()

fn main() do
  let texts :: List<String> = [true].converted()
  println("${[1, 2].largest()} ${[true].label()} ${count([true])} ${summary([1.0, 2.0])} ${texts}")
end
