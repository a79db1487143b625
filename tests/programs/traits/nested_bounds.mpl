# The bounds of a deeply nested type are solved in polynomial time.
interface Encode<X> do
  fn encode(self) -> X
end

impl Encode<String> for Int do
  fn encode(self) = "int"
end

impl Encode<String> for List where T: Encode<String> do
  fn encode(self) = "l" <> List.head(self).encode()
end

interface Leaf do
  type Item
  fn leaf(self) -> Self.Item
end

impl Leaf for Int do
  type Item = Int
  fn leaf(self) = self
end

impl Leaf for List where T: Leaf do
  type Item = T.Item
  fn leaf(self) = List.head(self).leaf()
end

interface Tag do
  fn tag<S>(self, suffix :: S) -> String where S: Display
end

impl Tag for Int do
  fn tag(self, suffix) = "int${suffix}"
end

impl Tag for List where T: Tag do
  fn tag(self, suffix) = "l" <> List.head(self).tag(suffix)
end

fn main() do
  let nested = [[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]
  println(nested.encode())
  println("${nested.leaf() + 1}")
  println(nested.tag(true))
end
