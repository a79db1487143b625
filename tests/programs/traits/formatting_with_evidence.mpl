# Formatting passes an impl the zeros, encoders, decoders and impls of its type arguments.
struct Ledger<T> do
  amounts :: List<T>
end deriving(Debug)

impl Display for Ledger do
  fn to_string(self) = "${self.amounts.sum()}"
end

struct Tree<T> do
  value :: T
  children :: List<Tree<T>>
end

impl Display for Tree do
  fn to_string(self) = "${Json.encode(self.value)} ${self.children}"
end

struct Copy<T> do
  value :: T
end

fn again<T>(value :: T) -> Result<T, String> = Json.decode(Json.encode(value))

impl Display for Copy do
  fn to_string(self) = "${again(self.value)}"
end

struct Report do
  ledger :: Ledger<Decimal>
end deriving(Display)

interface Describe do
  fn describe(self) -> String
end

impl Describe for Int do
  fn describe(self) = "number"
end

impl Describe for DateTime do
  fn describe(self) = "time"
end

struct Described<T> do
  value :: T
end

impl Display for Described do
  fn to_string(self) = self.value.describe()
end

struct Filled<T> do
  value :: T
end

impl Display for Filled where T: Default do
  fn to_string(self) = "${self.value == default()}"
end

fn listed(amounts) = "${[Ledger { amounts }]}"

fn main() do
  let floats = Ledger { amounts: [1.5] }
  println("${Some(floats)}")
  println(listed([1.5]))
  println("${Report { ledger: Ledger { amounts: [] } }}")
  println("${Tree { value: [json { a: 1 }], children: [] }}")
  println("${[Copy { value: 1 }]}")
  println("${[Described { value: 1 }]}")
  println("${[Filled { value: 1 }]}")
end
