# A generic function that is only used with a struct calls the struct's `Add`.
struct Bag do
  items :: List<Int>
end

impl Add for Bag do
  fn add(self, other :: Bag) -> Bag = Bag { items: self.items ++ other.items }
end

fn twice(x) = x + x

fn both(b :: Bag) -> Bag = twice(b)

fn main() = println("${both(Bag { items: [1, 2] })}")
