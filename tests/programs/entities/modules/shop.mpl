pub struct Item do
  name :: String
end

pub fn item(name :: String) = Item { name: name }

pub fn fill(owner :: String) = Cart.add(owner, item("cake"))

@entity service Cart do
  fn init(_owner :: String) -> List<Item> = []

  cast Add(added :: Item) do |items|
    List.append(items, added)
  end

  call Items() :: List<Item> do |items|
    (items, items)
  end
end
