# A method that is dispatched by class has no zero, encoder, decoder or type name for its arguments.
struct Ledger<T> do
  amounts :: List<T>
end deriving(Debug)

impl Display for Ledger do
  fn to_string(self) = "${self.amounts.sum()}"
end

impl Eq for Ledger do
  fn eq(self, other) = self.amounts.sum() == other.amounts.sum()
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

interface Sink do
  fn write(self, value :: T) -> String
end

impl Sink for Int do
  fn write<T>(self, value :: T) -> String where T: ToJson = Json.encode([value])
end

fn same(a, b) = a == b

fn listed(amounts) = "${[Ledger { amounts }]}"

fn log(sink, value) = sink.write(value)

fn main() do
  let floats = Ledger { amounts: [1.5] }
  println("${Some(floats)}")
  println("${same(floats, floats)}")
  println(listed([1.5]))
  println("${Report { ledger: Ledger { amounts: [] } }}")
  println("${Tree { value: [json { a: 1 }], children: [] }}")
  println("${[Copy { value: 1 }]}")
  println(log(1, json { a: 1 }))
end
