# Customers compete for two items on three nodes that crash, pause and lose their network. They
# pay through a provider that fails, loses responses and declines.

import Api
from Invoices import Invoice
import Orders
from Payments import Payment
from Sales import Cart, Contents, Status, Stock, pay

fn machines() = ["a", "b", "c"]

# Run `action` on random machines until one of them answers, as a load balancer would.
fn retry(action) do
  case Sim.on(machines().get(Random.int(0..3)), fn -> Service.attempt(action) end) do
    Ok(Ok(value)) -> value
    _ -> do
      Timer.sleep(100)
      retry(action)
    end
  end
end

fn request(method :: String, path :: String) -> (Int, String) do
  let (status, body) = retry(fn ->
    let response = HTTP.dispatch(Api.router(), method, path, "")
    (response.status, response.body)
  end)
  if status == 503 do
    request(method, path)
  else
    (status, body)
  end
end

service Charges do
  fn init() -> Map<String, Int> = %{}

  # Decline one charge in four, and every charge that arrives after its own refund.
  call Charge(key :: String, payment :: Payment) :: Int do |statuses|
    if statuses.has_key(key) do
      (statuses, statuses.get(key))
    else if Random.int(0..4) == 0 or statuses.has_key(payment.payment) do
      (statuses.put(key, 402), 402)
    else
      Sim.note("charge", Json.encode(payment))
      (statuses.put(key, 200), 200)
    end
  end

  call Refund(payment :: Payment) :: Int do |statuses|
    Sim.note("refund", Json.encode(payment))
    (statuses.put(payment.payment, 200), 200)
  end
end

# The provider fails some requests before they take effect, and some afterwards.
fn unreliable(action) do
  fn (request) do
    let key = Request.header(request, "Idempotency-Key").unwrap_or(Crypto.uuid4())
    let payment = Payment.from_json(Request.body(request)).unwrap()
    case Random.int(0..5) do
      0 -> HTTP.response(503, "unavailable")
      1 -> HTTP.response(504, "lost the status ${action(key, payment)}")
      _ -> HTTP.response(action(key, payment), "")
    end
  end
end

fn provider() do
  let charges = Charges.start()
  HTTP.router()
    |> HTTP.on_post("/charges", unreliable(fn key, p -> Charges.charge(charges, key, p) end))
    |> HTTP.on_post("/refunds", unreliable(fn _, p -> Charges.refund(charges, p) end))
    |> HTTP.serve(8080)
end

# Wait until the cart has no payment in progress, and return it.
fn settled(id :: String) -> Contents do
  let cart = retry(fn -> Cart.get(id) end)
  case cart.status do
    Paying(run) ->
      # An operator cancels some payments, at any point.
      if Random.int(0..10) == 0 do
        retry(fn -> Workflow.cancel(Workflow.handle(run, pay)) end)
      end
      Timer.sleep(500)
      settled(id)
    _ -> cart
  end
end

fn checkout(id :: String) -> Contents do
  let (status, _) = request("POST", "/carts/${id}/checkout")
  Sim.sometimes("a checkout is too late", status == 409)
  let cart = settled(id)
  Sim.sometimes("a payment is declined", cart.status == Declined)
  if cart.status == Declined do
    checkout(id)
  else
    cart
  end
end

# Check out at about the time when the reservation expires.
fn customer(name :: String, visit :: Int) do
  let id = "${name}-${visit}"
  request("POST", "/stock/assam/restock")
  request("PUT", "/carts/${id}/items/assam")
  Timer.sleep(Random.int(0..1500))
  let cart = checkout(id)
  Sim.sometimes("a checkout succeeds", cart.status == Ordered)
  if cart.status == Ordered do
    Sim.note("sold", "${cart.items}")
    Sim.note("order", id)
    # Any node lists the order as soon as the customer has seen it.
    let (_, listing) = request("GET", "/orders")
    assert(listing.contains("\"${id}\""))
  end
  if visit < 4 or Sim.history("chaos") == [] do
    customer(name, visit + 1)
  end
end

fn notes(key :: String) = Sim.history(key).map(fn ((_, text)) -> text end)

fn is_unique(texts :: List<String>) = texts == texts.uniq()

test("no item is sold twice, and every order is paid once") do
  Sim.run(fn ->
    Sim.external("pay.example", provider)
    let settings = %{
      "PAYMENT_URL" => "https://pay.example",
      "SHOP_STOCK" => "2",
      "SHOP_RESERVATION_MS" => "1000"
    }
    for name in machines() do
      Sim.start(name, settings, Api.serve)
    end
    Sim.always("no item is sold twice", fn -> is_unique(notes("sold")) end)
    Sim.always("no payment is charged twice", fn -> is_unique(notes("charge")) end)
    let customers = ["ann", "bob", "eve"].map(fn name -> Job.async(fn -> customer(name, 0) end) end)
    Sim.chaos(10000)
    Sim.note("chaos", "over")
    for job in customers do
      Job.await(job).unwrap()
    end

    Sim.eventually("all reservations end", 60000, fn ->
      retry(fn -> Stock.get("assam").reserved end) == 0
    end)
    let orders = retry(fn -> Orders.newest(0, None, 1000).unwrap() end)
    assert_eq(retry(fn -> Stock.get("assam").sold end), orders.length())
    for id in notes("order") do
      assert(orders.any(fn order -> order.id == id end))
    end
    Sim.eventually("each order has an invoice", 60000, fn ->
      orders.all(fn order -> retry(fn -> Invoice.get(order.id) end).is_some() end)
    end)
    # The charges without a refund are exactly those of the orders.
    let kept = for text in notes("charge") when not notes("refund").contains(text) do
      let payment = Payment.from_json(text).unwrap()
      (payment.cart, payment.cents)
    end
    assert_eq(kept.sort(), orders.map(fn order -> (order.id, order.cents) end).sort())
  end)
end
