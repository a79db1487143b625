# The HTTP server. README.md lists the routes.

import DemoProvider
from Invoices import Invoice
import Orders
from Reports import Archive
from Sales import Cart, Stock, pages, prices

let responses = Metric.counter("shop_responses_total", "Responses.", ["action", "status"])

pub fn serve() do
  Node.start_from_env().unwrap()
  let port = Env.get_int("PORT", 8080)
  let routes = case Env.get("PAYMENT_URL", "") do
    "" when port == 0 -> panic("the demonstration provider needs a PORT other than 0")
    "" -> DemoProvider.add_routes(router())
    _ -> router()
  end
  HTTP.serve(routes, port, Env.get("HOST", "127.0.0.1"))
end

pub fn router() do
  HTTP.router()
    |> HTTP.on_get("/stock", endpoint("stock", stock))
    |> HTTP.on_post("/stock/:product/restock", endpoint("restock", restock))
    |> HTTP.on_get("/carts/:id", endpoint("cart", fn r -> Ok(Json.encode(Cart.get(id(r)?))) end))
    |> HTTP.on_put("/carts/:id/items/:product", endpoint("add", add))
    |> HTTP.on_post("/carts/:id/checkout", endpoint("checkout", checkout))
    |> HTTP.on_get("/orders", endpoint("orders", orders))
    |> HTTP.on_get("/orders/:id/invoice", endpoint("invoice", invoice))
    |> HTTP.on_get("/reports", endpoint("reports", fn _ -> Ok(Json.encode(Archive.latest())) end))
    |> HTTP.on_get("/events", events)
    |> HTTP.static("/", "${Env.folder()}/public")
end

# Wrap a handler that returns JSON, or `Err` with a status and a message.
fn endpoint(action :: String, handler :: Fun(Request) -> String ! (Int, String)) do
  fn (request) do
    let (status, body) = case Service.attempt(fn -> handler(request) end) do
      Ok(Ok(body)) -> (200, body)
      Ok(Err((status, message))) -> (status, json { error: message })
      Err(error) -> (503, json { error: "please retry: ${error}" })
    end
    # An entity's handler can run more than once, so it is the wrong place to count.
    Metric.add(responses, [action, "${status}"], 1.0)
    HTTP.response(status, body)
  end
end

fn valid(id :: String) when Regex.is_match(~r/^[A-Za-z0-9_-]{1,64}$/, id) = Ok(id)
fn valid(_) = Err((400, "a cart id has 1 to 64 letters, digits, hyphens or underscores"))

fn id(request) = valid(Request.param(request, "id").unwrap())

fn known(name :: String) when prices().has_key(name) = Ok(name)
fn known(_) = Err((404, "no such product"))

fn product(request) = known(Request.param(request, "product").unwrap())

fn stock(_) do
  let rows = for (name, price) in prices().to_list() do
    json { product: name, price: price, shelf: Stock.get(name) }
  end
  Ok(json { stock: rows })
end

fn restock(request) do
  Stock.restock(product(request)?)
  stock(request)
end

fn add(request) = reply(Cart.add(id(request)?, product(request)?))

fn checkout(request) = reply(Cart.checkout(id(request)?))

fn reply(Ok(cart)) = Ok(Json.encode(cart))
fn reply(Err(reason)) = Err((409, reason))

fn number(text :: String, name :: String, low :: Int, high :: Int) do
  case text.to_int() do
    Some(value) when value >= low and value <= high -> Ok(value)
    _ -> Err((400, "${name} must be an integer from ${low} to ${high}"))
  end
end

# Parse the `next` of an earlier response, which is the time and the id of its last order.
fn position(text :: String) do
  let (ms, id) = text.split_once(".").unwrap_or(("", ""))
  Ok((number(ms, "the time in `after`", 0, Int.pow(10, 15))?, valid(id)?))
end

fn orders(request) do
  let cents = number(Request.query(request, "min").unwrap_or("0"), "`min`", 0, 1000000000)?
  let limit = number(Request.query(request, "limit").unwrap_or("100"), "`limit`", 1, 100)?
  let cursor = case Request.query(request, "after") do
    Some(text) -> Some(position(text)?)
    None -> None
  end
  let page = Orders.newest(cents, cursor, limit).map_err(fn e -> (503, "please retry: ${e}") end)?
  Ok(json { orders: page, next: page.at(limit - 1).map(fn o -> "${o.placed_ms}.${o.id}" end) })
end

fn invoice(request) = Ok(json { html: Invoice.get(id(request)?) })

# Stream server-sent events. An event names this node, and tells the page to load the data again.
fn events(_) do
  HTTP.stream(200, %{"Content-Type" => "text/event-stream"}, fn write ->
    # Bound the mailbox of a slow client. Any later event makes up for one that is dropped.
    Process.limit(self(), 1000)
    Group.join(pages(), self())
    while true do
      write("data: ${Node.self()}\n\n")
      receive do
        _ -> ()
      end
    end
  end)
end
