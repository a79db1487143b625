# A private function that is used at one built-in type still calls the impl for that type.
impl Iterable for Int do
  type Item = Int
  type Iter = Iter<Int>
  fn iter(self) = Iter.map(0..self, fn n -> n end)
end

impl Ord for Bool do
  fn lt(self, other) = self and not other
end

impl Neg for String do
  fn neg(self) = "-" <> self
end

type Numbers = List<Int>

impl Debug for Numbers do
  fn inspect(self) = "numbers"
end

type Count = Option<Int>

impl Display for Count do
  fn to_string(self) = "count"
end

impl Eq for Set do
  fn eq(self, other) = self.size() == other.size()
end

fn has(values, value) = values.contains(value)

fn is_same(a, b) = a == b

fn items(source) = List.collect(source)

fn first(a, b) = if a < b do
  a
else
  b
end

fn sorted(values) = List.sort(values)

fn smallest(values) = values.min()

fn negated(value) = -value

fn inspected(value) = value.inspect()

fn text(value) = "${value} ${value.to_string()}"

fn joined(values) = values.to_string()

fn main() do
  println("${items(2)} ${first(false, true)} ${sorted([false, true])} ${smallest([false, true])}")
  println("${negated("a")} ${inspected([1])} ${text(Some(1))} ${joined([Some(1)])}")
  let (zero, one) = (Set.from_list([0]), Set.from_list([1]))
  println("${has([one], zero)} ${is_same([one], [zero])}")
end
