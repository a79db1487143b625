impl Eq for Regex do
  fn eq(self, _other :: Regex) -> Bool = true
end

impl Hash for Regex do
  fn hash(self) -> Int = 0
end

fn main() = println("${Set.from_list([~r/a/]).size()}")
