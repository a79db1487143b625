# Python builds structs, passes them to a Mesh function and reads its result.
pub struct Item do
  name :: String
  cents :: Int
end

pub struct Quote do
  cents :: Int
  names :: List<String>
end

pub fn quote(items :: List<Item>) -> Quote do
  Quote {
    cents: items.map(fn item -> item.cents end).sum(),
    names: items.map(fn item -> item.name end)
  }
end

fn main() = ()
