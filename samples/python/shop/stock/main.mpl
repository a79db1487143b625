# The warehouse node, which runs the inventory service. `shop.py` also imports this project.
pub struct Order do
  item :: String
  count :: Int
end

fn cookie() -> String = "a long and random secret"

service Stock do
  fn init() = %{"tea" => 10, "cake" => 2}

  call Take(order :: Order) :: Int ! String do |stock|
    let left = stock.get_or(order.item, 0) - order.count
    if left < 0 do
      (stock, Err("there are only ${left + order.count} of ${order.item}"))
    else
      (stock.put(order.item, left), Ok(left))
    end
  end
end

# The API for `shop.py`: call `enter` once to connect, then `take` for each order. `take` returns
# the remaining stock.
pub fn enter(own_port :: Int, port :: Int) -> Bool do
  Node.start("shop@localhost:${own_port}", cookie()) == 0
    and Node.connect("warehouse@localhost:${port}") == 0
end

pub fn take(order :: Order) -> Int ! String = Stock.take(Global.whereis("stock"), order)

fn main() do
  Node.start("warehouse@localhost:${Env.args().head()}", cookie())
  Global.register("stock", Stock.start())
  println("the warehouse is open")
end
