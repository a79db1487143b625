interface Source do
  type Item

  fn is_ordered(self) -> Bool where Self.Item: Ord do
    true
  end
end

impl Source for List do
  type Item = T
end

fn main() = println("${[1].is_ordered()} ${[:a].is_ordered()}")
