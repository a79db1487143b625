# A node of a small shop that sends requests to itself.
# Arguments: node name, HTTP port, number of shoppers, and the names of the nodes to connect to.
# Each line on standard input starts a fault: `crash`, `backlog`, `leak` or `errors`.
let orders = Metric.counter("shop_orders_total", "Orders placed.", [])

@entity service Cart do
  fn init(_customer :: Int) = 0

  call Add(cents :: Int) :: Int do |total|
    (total + cents, total + cents)
  end
end

fn unit_price(cents :: Int, items :: Int) = cents / items

service Pricing do
  fn init() = 1200

  cast Discount(items :: Int) do |cents|
    unit_price(cents, items)
  end
end

service Mailer do
  fn init() = 0

  cast Deliver(_order :: Int) do |sent|
    Timer.sleep(100)
    sent + 1
  end
end

service Archive do
  fn init() -> List<String> = []

  cast Keep(receipt :: String) do |receipts|
    receipts.append(receipt)
  end
end

supervisor Fulfilment do
  child mailer do
    start: fn -> Mailer.start() end
  end

  child archive do
    start: fn -> Archive.start() end
  end
end

supervisor Shop do
  child pricing do
    start: fn -> Pricing.start() end
  end

  child fulfilment do
    start: fn -> spawn(Fulfilment) end
  end
end

fn order(_request) do
  Metric.add(orders, [], 1.0)
  HTTP.response(200, "${Cart.add(Random.int(1..5000), 250)}")
end

fn item(_request) do
  Timer.sleep(Random.int(1..4))
  HTTP.response(200, "tea")
end

fn search(_request) do
  Timer.sleep(Random.int(10..90))
  HTTP.response(200, "tea, teapot")
end

fn payment(_request) do
  Timer.sleep(Random.int(100..400))
  HTTP.response(502, "The payment provider is unavailable.")
end

actor server(port :: Int) do
  HTTP.router()
    |> HTTP.on_get("/order", order)
    |> HTTP.on_get("/items/:id", item)
    |> HTTP.on_get("/search", search)
    |> HTTP.on_post("/payments/:order", payment)
    |> HTTP.serve(port)
end

actor shopper(port :: Int) do
  let client = Http.client()
  while true do
    Timer.sleep(Random.int(100..500))
    let path = case Random.int(0..10) do
      0 -> "search"
      1 | 2 | 3 -> "items/${Random.int(1..5000)}"
      _ -> "order"
    end
    let _ = Http.send_with(client, Http.build(:get, "http://127.0.0.1:${port}/${path}"))
  end
end

actor payer(port :: Int) do
  let client = Http.client()
  for order in 0..100000 do
    let _ = Http.send_with(client, Http.build(:post, "http://127.0.0.1:${port}/payments/${order}"))
  end
end

actor singleton(name :: String, ms :: Int) do
  while true do
    let _ = Lease.hold(name, fn _token -> Timer.sleep(ms) end)
  end
end

actor repeat(action :: Fun(Int) -> ()) do
  for n in 0..100000 do
    action(n)
    Timer.sleep(50)
  end
end

fn main() do
  let args = Env.args()
  let port = String.to_int(args.get(1)).unwrap_or(0)
  let _ = Node.start(args.get(0), Env.get("COOKIE", ""))
  for peer in args.drop(3) do
    let _ = Node.connect(peer)
  end
  let shop = spawn(Shop)
  let fulfilment = Supervisor.child(shop, "fulfilment")
  let mailer = Supervisor.child(fulfilment, "mailer")
  let archive = Supervisor.child(fulfilment, "archive")
  let _ = spawn(server, port)
  for _ in 0..String.to_int(args.get(2)).unwrap_or(0) do
    let _ = spawn(shopper, port)
  end
  let _ = spawn(singleton, "nightly report", 3600000)
  let _ = spawn(singleton, "stock import", 20000)
  println("ready")
  for fault in IO.lines() do
    case fault do
      "crash" -> Pricing.discount(Supervisor.child(shop, "pricing"), 0)
      "backlog" -> do
        let _ = spawn(repeat, fn n -> Mailer.deliver(mailer, n) end)
      end
      "leak" -> do
        let _ = spawn(repeat, fn n -> Archive.keep(archive, "${n}".repeat(20000)) end)
      end
      "errors" -> do
        let _ = spawn(payer, port)
      end
      _ -> println("unknown fault: ${fault}")
    end
  end
end
