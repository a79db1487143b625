# The annotation Tuple represents one inferred tuple type, wherever it is written.
type AnyTuple = Tuple

struct Holder do
  item :: Tuple
end

interface Sized do
  fn weight(self) -> Int
end

impl Sized for AnyTuple do
  fn weight(self) = self.size() + Tuple.first(self)
end

fn pair() -> Tuple = (1, "a")

fn sizes(tuples :: List<AnyTuple>) = List.map(tuples, Tuple.size)

fn other(t) = t.second()

fn main() do
  let t :: Tuple = pair()
  let (number, text) = Holder { item: t }.item
  println("${number + t.first()} ${text <> other(t)} ${sizes([t])} ${sizes([(1, 2, 3)])}")
  println("${t.weight()} ${(4, 5, 6).weight()}")
end
