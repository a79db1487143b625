struct Peek<S> do
  next :: S.Item
end

impl Display for T do
  fn to_string(self) = ""
end

fn main() = ()
