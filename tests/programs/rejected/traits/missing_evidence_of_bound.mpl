# The type of the sum is not a type argument of `Ledger`, so only a call by name passes its zero.
struct Ledger<T> do
  amounts :: T
end deriving(Eq)

impl Display for Ledger do
  fn to_string(self) = "${self.amounts.sum()}"
end

impl Ord for Ledger do
  fn lt(self, other) = self.amounts.sum() < other.amounts.sum()
end

fn show(amounts) = "${Ledger { amounts }}"

fn main() do
  let ledger = Ledger { amounts: [Decimal.from(1)] }
  println("${ledger < ledger}")
  println("${ledger}")
  println("${[ledger]}")
  println(show([1.5]))
  println(show([1]))
  println(ledger.to_string())
end
