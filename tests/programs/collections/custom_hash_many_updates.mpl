# Keys with a user-defined hash are still found after the map's history limit is exceeded.
struct Tag do
  number :: Int
end deriving(Eq)

impl Hash for Tag do
  fn hash(self) = self.number
end

fn main() do
  let many = (0..300).to_list().reduce(%{}, fn known, n ->
    let key = Tag { number: n }
    let longer = known.put(key, n)
    if n % 3 == 0 and not known.has_key(key) do
      longer
    else
      longer.delete(key)
    end
  end)
  println("${many.size()} ${many.keys().count(fn key -> many.has_key(key) end)}")
end
