pub interface Show do
  fn show(self) -> Int
end

pub struct Item do
  count :: Int
end

pub fn item() = Item { count: 2 }

pub fn shown(x) = Show.show(x)
