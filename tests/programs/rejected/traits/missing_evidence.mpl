# A map or a set calls the impls of its keys without the zero, encoder or decoder of their types.
struct Ledger<T> do
  amounts :: List<T>
end deriving(Debug)

impl Eq for Ledger do
  fn eq(self, other) = self.amounts.sum() == other.amounts.sum()
end

struct Tree<T> do
  value :: T
  children :: List<Tree<T>>
end deriving()

impl Eq for Tree do
  fn eq(self, other) = "${Json.encode(self.value)}" == ""
end

struct Copy<T> do
  value :: T
end deriving()

fn again<T>(value :: T) -> Result<T, String> = Json.decode(Json.encode(value))

impl Eq for Copy do
  fn eq(self, other) = "${again(self.value)}" == ""
end

struct Report do
  ledger :: Ledger<Decimal>
end deriving(Eq)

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
end deriving()

impl Eq for Described do
  fn eq(self, other) = self.value.describe() == ""
end

struct Filled<T> do
  value :: T
end deriving()

impl Eq for Filled where T: Default do
  fn eq(self, other) = "${self.value == default()}" == ""
end

fn same(a, b) = Set.from_list([a, b]).size() == 1

fn main() do
  let floats = Ledger { amounts: [1.5] }
  let results = [
    %{Some(floats) => 1}.size() == 1,
    same(floats, floats),
    same(Report { ledger: Ledger { amounts: [] } }, Report { ledger: Ledger { amounts: [] } }),
    List.uniq([Tree { value: json { a: 1 }, children: [] }]) == [],
    List.uniq([Copy { value: 1 }]) == [],
    List.uniq([Described { value: 1 }]) == [],
    List.uniq([Filled { value: 1 }]) == [],
  ]
end
