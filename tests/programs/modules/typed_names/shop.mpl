pub struct Item do
  cents :: Int
end

service Till do
  fn init() = 0

  call Total() :: Int do |n|
    (n, n)
  end
end

pub fn items() -> Group<Item> = Group.of("items")

pub fn topic<T>(text :: String) -> Group<List<T>> = Group.of(text)
