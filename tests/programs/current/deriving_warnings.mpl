struct Plain do
  n :: Int
end deriving()

struct Callback do
  run :: Fun(Int) -> Int
end deriving(Eq, Display)

struct Table do
  rows :: List<Map<String, Int>>
end deriving(Eq, Ord)

type Wrapped do
  Wrapped(Int, Plain)
end deriving(Hash, Debug, Row)

struct Written do
  n :: Int
end deriving(Debug)

impl Eq for Written do
  fn eq(self, other :: Written) -> Bool = self.n == other.n
end

struct Fine<T> do
  item :: T
  tag :: Atom
  more :: List<Fine<T>>
end deriving(Eq, Ord, Hash, Display, Debug)

struct AlsoFine do
  written :: Written
end deriving(Eq, Hash, Display)

struct ByDefault do
  run :: Fun(Int) -> Int
end

fn main() = println("compiled")
