# The report of an error from `main` gets its dictionary.
struct Tag<T> do
  n :: Int
end

impl Display for Tag where T: Default do
  fn to_string(self) = "tag ${T.default()}"
end

fn main() -> Int ! Tag<Bool> = Err(Tag { n: 1 })
