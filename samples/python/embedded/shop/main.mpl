# The types, functions and service that the Python programs import.
pub struct Item do
  name :: String
  price :: Int
end

pub type Order do
  Empty
  Several(List<Item>)
end

pub fn total(order :: Order) -> Int do
  case order do
    Empty -> 0
    Several(items) -> items.map(fn item -> item.price end).sum()
  end
end

pub fn parse(text :: String) -> Int ! String do
  text.to_int().ok_or("'${text}' is not a price")
end

service Till do
  fn init(start :: Int) = start

  call AddCoins(n :: Int) :: Int do |cash|
    (cash + n, cash + n)
  end
end

fn main() = println("${total(Empty)}")
