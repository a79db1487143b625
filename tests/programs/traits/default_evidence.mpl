# Generic methods work without evidence for some types, and receive it in direct calls.
struct Ledger<T> do
  amounts :: List<T>
end deriving(Debug)

impl Display for Ledger do
  fn to_string(self) = "${self.amounts.sum()}"
end

impl Eq for Ledger do
  fn eq(self, other) = self.amounts.sum() == other.amounts.sum()
end

impl Ord for Ledger do
  fn lt(self, other) = self.amounts.sum() < other.amounts.sum()
end

struct Box<T> do
  value :: T
end

interface Encode do
  fn encode(self) -> String
end

impl Encode for Box do
  fn encode(self) = Json.encode([self.value])
end

fn encoded<T>(value :: T) -> String where T: Encode = value.encode()

fn main() do
  println("${[Ledger { amounts: [1, 2] }]}")
  let ledger = Ledger { amounts: [Decimal.from(1)] }
  println("${ledger} ${ledger == ledger} ${ledger < ledger}")
  println(encoded(Box { value: json { a: 1 } }))
end
