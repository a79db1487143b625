# Generic code gets the impls of the built-in traits, with everything that they need.
struct Ledger<T> do
  amounts :: List<T>
end deriving(Debug)

impl Display for Ledger do
  fn to_string(self) = "total ${self.amounts.sum()}"
end

impl Eq for Ledger do
  fn eq(self, other) = self.amounts.sum() == other.amounts.sum()
end

impl Ord for Ledger do
  fn lt(self, other) = self.amounts.sum() < other.amounts.sum()
end

impl Add for Ledger do
  fn add(self, other) = Ledger { amounts: [self.amounts.sum(), other.amounts.sum()] }
end

impl Neg for Ledger do
  fn neg(self) = Ledger { amounts: [-self.amounts.sum()] }
end

struct Wrapper<T> do
  items :: T
end

# The type of this sum is not a type argument of `Wrapper`.
impl Display for Wrapper do
  fn to_string(self) = "${self.items.sum()}"
end

struct Amount<T> do
  value :: T
end

type Cents = Amount<Int>

type Label = Amount<String>

impl Display for Cents do
  fn to_string(self) = "${self.value / 100}"
end

impl Display for Label do
  fn to_string(self) = self.value.to_upper()
end

fn show(value) = "${value}"

fn by_method(a, b) = "${a.to_string()} ${a.eq(b)} ${a.compare(b)} ${[a].map(to_string)}"

fn compared(a, b) = [a == b, a != b, a < b, a <= b, a > b, a >= b]

fn combined(a, b) = -(a + b) + a

fn wrapped(items) = "${Wrapper { items }}"

fn main() do
  let empty :: Ledger<Float> = Ledger { amounts: [] }
  let one = Ledger { amounts: [0.5, 0.5] }
  println("${show(empty)}, ${show(1)}, ${by_method(empty, one)}, ${by_method(2, 1)}")
  println("${compared(empty, one)} ${compared(1.0, 0.0 / 0.0)}")
  println("${combined(empty, empty).inspect()} ${combined(1, 2)}")
  println("${wrapped([1.5].take(0))} ${wrapped([1])} ${show(Wrapper { items: [1.5].take(0) })}")
  println("${show(Amount { value: 250 })} ${show(Amount { value: "a" })} ${Amount { value: true }}")
end
