# Stock, carts and checkout.
#
# Every item has a serial number, and is in exactly one place: on a shelf, in a cart, or in a cast
# between the two. A handler that moves an item removes it from its state and sends the cast in
# the same turn. The runtime commits both or neither, and delivers the cast exactly once, so no
# crash can lose or duplicate an item.

from Invoices import issue_invoice
from Payments import Payment, charge, refund

# The number of unsold items of each product, at the start and after restocking.
let capacity = positive("SHOP_STOCK", 20)

let reservation_ms = positive("SHOP_RESERVATION_MS", 60000)

let retention_ms = positive("SHOP_RETENTION_MS", 30 * 24 * 3600000)

fn positive(name :: String, default :: Int) -> Int do
  case Env.get(name, "${default}").to_int() do
    Some(number) when number > 0 -> number
    _ -> panic("${name} must be a positive integer")
  end
end

# The price of each product, in cents.
pub fn prices() = %{"sencha" => 1400, "assam" => 950, "rooibos" => 700}

pub fn pages() -> Group<String> = Group.of("pages")

# Return a handler's new state, and tell the open pages on all nodes once it is committed.
pub fn announce(state) do
  Group.publish(pages(), "changed")
  state
end

pub struct Shelf do
  serials :: List<Int> = []
  reserved :: Int = 0
  sold :: Int = 0
end deriving(Json)

pub struct Item do
  product :: String
  serial :: Int
end deriving(Json)

# `Paying` has the id of a run of `pay`. A `Declined` cart is open again.
pub type Status do
  Open
  Paying(String)
  Declined
  Ordered
end deriving(Json)

# `requested` lists the products for which the stock has not answered yet. Checkout sets
# `cents`, so that a later change of the prices does not affect the order.
pub struct Contents do
  requested :: List<String> = []
  items :: List<Item> = []
  status :: Status = Open
  placed_ms :: Int = 0
  cents :: Int = 0
end deriving(Json)

# A row of the SQL relation `placed_order`, whose column `key` is the cart's id. `items` is JSON.
pub struct PlacedOrder do
  placed_ms :: Int
  cents :: Int
  items :: String
end deriving(Row)

@entity service Stock do
  fn init(_product :: String) = refill(Shelf {})

  call Get() :: Shelf do |shelf|
    (shelf, shelf)
  end

  cast Reserve(cart :: String) do |shelf|
    let taken = shelf.serials.take(1)
    Cart.deliver(cart, Service.key(), taken)
    %{shelf | serials: shelf.serials.drop(1), reserved: shelf.reserved + taken.length()}
  end

  cast Release(serial :: Int) do |shelf|
    announce(%{shelf | serials: [serial] ++ shelf.serials, reserved: shelf.reserved - 1})
  end

  cast Sell() do |shelf|
    announce(%{shelf | reserved: shelf.reserved - 1, sold: shelf.sold + 1})
  end

  cast Restock() do |shelf|
    announce(refill(shelf))
  end
end

# Add items with new serial numbers until `capacity` items are unsold.
fn refill(shelf :: Shelf) -> Shelf do
  let issued = shelf.serials.length() + shelf.reserved + shelf.sold
  %{shelf | serials: shelf.serials ++ Range.to_list(issued + 1..shelf.sold + capacity + 1)}
end

# The total of all orders, in cents. It is not affected by a deleted order or a change of prices.
@entity service Till do
  fn init() = 0

  call Revenue() :: Int do |revenue|
    (revenue, revenue)
  end

  cast Add(cents :: Int) do |revenue|
    revenue + cents
  end
end

# A cart holds at most one item of each product, and has at most one payment at a time. A client
# can therefore repeat a call whenever it gets no response.
@entity service Cart do
  fn init(_id :: String) = Contents {}

  # The runtime commits this row together with the state, so the list of orders is never stale.
  @index(placed_ms, key)
  fn view(cart) -> PlacedOrder? do
    if cart.status == Ordered do
      Some(PlacedOrder {
        placed_ms: cart.placed_ms,
        cents: cart.cents,
        items: Json.encode(cart.items)
      })
    else
      None
    end
  end

  call Get() :: Contents do |cart|
    (cart, cart)
  end

  call Add(product :: String) :: Result<Contents, String> do |cart|
    if is_locked(cart) do
      (cart, Err("the cart has already been checked out"))
    else if cart.requested.contains(product) or cart.items.any(fn i -> i.product == product end) do
      (cart, Ok(cart))
    else
      # The cart must still exist when the stock answers. `Deliver` starts the timer again.
      Service.cancel("expiry")
      Stock.reserve(product, Service.key())
      let next = %{cart | requested: cart.requested.append(product)}
      (next, Ok(next))
    end
  end

  # The answer to `Stock.Reserve`. `serials` is empty if the product is sold out.
  cast Deliver(product :: String, serials :: List<Int>) do |cart|
    let requested = cart.requested.filter(fn other -> other != product end)
    if requested == [] do
      Cart.expire(Service.key(), after: reservation_ms, timer: "expiry")
    end
    let items = for serial in serials do
      Item {
        product: product,
        serial: serial
      }
    end
    announce(%{cart | requested: requested, items: cart.items ++ items})
  end

  # `Checkout` and `Expire` are turns of the same entity, so they never overlap. The start of the
  # run is committed with the turn, so a cart is `Paying` exactly if it has a run.
  call Checkout() :: Result<Contents, String> do |cart|
    if is_locked(cart) do
      (cart, Ok(cart))
    else if cart.requested != [] do
      (cart, Err("a reservation is still pending"))
    else if cart.items == [] do
      (cart, Err("the cart is empty or has expired"))
    else
      # A counter would not be unique, because a client can reuse the id of a deleted cart.
      let id = "${Service.key()}.${Crypto.uuid4()}"
      let cents = cart.items.map(fn item -> prices().get(item.product) end).sum()
      Workflow.start(id, pay, Service.key(), cents)
      let next = %{cart | status: Paying(id), cents: cents}
      (announce(next), Ok(next))
    end
  end

  # The outcome of the run `id`. The cart ignores a run that it no longer waits for.
  cast Settle(id :: String, is_paid :: Bool) do |cart|
    if cart.status != Paying(id) do
      cart
    else if is_paid do
      Service.cancel("expiry")
      for item in cart.items do
        Stock.sell(item.product)
      end
      Till.add(cart.cents)
      let lines = cart.items.map(fn item -> "${item.product} no. ${item.serial}" end)
      Workflow.start(id, issue_invoice, Service.key(), lines, cart.cents, retention_ms)
      Cart.forget(Service.key(), after: retention_ms)
      announce(%{cart | status: Ordered, placed_ms: DateTime.to_unix_ms(DateTime.utc_now())})
    else
      Cart.expire(Service.key(), after: reservation_ms, timer: "expiry")
      announce(%{cart | status: Declined})
    end
  end

  cast Expire() do |cart|
    if awaits_payment(cart.status) do
      Cart.expire(Service.key(), after: reservation_ms, timer: "expiry")
    else
      for item in cart.items do
        Stock.release(item.product, item.serial)
      end
      Service.delete()
    end
    cart
  end

  cast Forget() do |order|
    Service.delete()
    order
  end
end

fn is_locked(cart :: Contents) = cart.status != Open and cart.status != Declined

# A run that is cancelled by force never settles its cart.
fn awaits_payment(Paying(id)) do
  Workflow.status(Workflow.handle(id, pay)).map(fn run -> run.state end) != Ok(RunState.Cancelled)
end

fn awaits_payment(_) = false

# Charge for a cart, and turn it into an order. After a decline, an outage of the provider or a
# cancellation, the compensations run in reverse order: first the refund, and then the reopening.
@workflow pub fn pay(cart :: String, cents :: Int) -> () ! String do
  let payment = Payment {
    payment: Workflow.id(),
    cart: cart,
    cents: cents
  }
  Workflow.on_failure(fn -> Cart.settle(cart, payment.payment, false) end)
  # A charge without an answer may have taken effect, so its refund is registered first.
  Workflow.on_failure(fn -> refund(payment) end)
  Workflow.attempt(fn -> charge(payment) end)??
  Cart.settle(cart, payment.payment, true)
  Ok(())
end
