interface Key: Ord do
  fn key(self) -> Int
end

struct Sorted<T> where T: Ord do
  items :: List<T>
end

fn main() = ()
