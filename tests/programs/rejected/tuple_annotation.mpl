# The components of a Tuple keep their types.
type AnyTuple = Tuple

struct Holder do
  item :: Tuple
end

interface Text do
  fn text(self) -> String
end

impl Text for Tuple do
  fn text(self) = Tuple.first(self)
end

fn pair() -> Tuple = (1, "a")

fn other(t) = t.second()

fn from_result() -> String = Tuple.first(pair())

fn from_field() -> String = Tuple.first(Holder { item: (1, 2) }.item)

fn from_method() -> String = other((1, 2))

fn from_impl() -> String = (1, 2).text()

fn not_a_tuple() -> AnyTuple = 1

fn main() = ()
