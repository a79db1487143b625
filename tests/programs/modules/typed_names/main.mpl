# The identity of a group includes the module of its type, and not the type's fields.

import Shop

struct Item do
  cents :: Int
  note :: String?
end

type Alias = Shop.Item

fn main() do
  let own :: Group<Item> = Group.of("items")
  let aliased :: Group<Alias> = Group.of("items")
  let till :: Name<Shop.Till> = Name.of("till")
  let lists :: Group<List<Int>> = Shop.topic("lists")
  println("${own} ${Shop.items()} ${aliased == Shop.items()} ${till} ${lists}")

  # A published value is not updated in place afterwards.
  Group.join(lists, self())
  let numbers = for n in 0..2 do
    n
  end
  Group.publish(lists, numbers)
  println("${numbers.append(2)}")
  receive do
    published -> println("${published}")
  end
end
