import Shop
from Shop import Cart

fn main() do
  Cart.add("ann", Shop.item("tea"))
  Shop.fill("ann")
  println("${List.map(Cart.items("ann"), fn item -> item.name end)}")
end
