# The node of `./scripts/bench clients`. It prints its name, and serves clients and HTTP.

pub struct Item do
  sku :: String
  quantity :: Int
  cents :: Int
end deriving(Json)

pub struct Order do
  id :: String
  customer :: String
  items :: List<Item>
end deriving(Json)

struct Purchases do
  count :: Int
  cents :: Int
  latest :: Order?
end

@entity service Customer do
  fn init(_address :: String) = Purchases {
    count: 0,
    cents: 0,
    latest: None
  }

  call Place(order :: Order) :: Int do |purchases|
    let cents = order.items.map(fn item -> item.quantity * item.cents end).sum()
    (
      Purchases {
        count: purchases.count + 1,
        cents: purchases.cents + cents,
        latest: Some(order)
      },
      cents
    )
  end
end

fn place(request) do
  let order = Order.from_json(Request.body(request)).unwrap()
  HTTP.response(200, "${Customer.place(order.customer, order)}")
end

fn main() do
  Node.start("orders@127.0.0.1:0", Env.get("COOKIE", ""))
  println(Node.self())
  HTTP.router()
    |> HTTP.on_post("/orders", place)
    |> HTTP.serve(Env.get_int("PORT", 0), "127.0.0.1")
end
