from Sales import Stock, low_stock, products

let orders = Metric.counter("shop_order_requests_total", "Order requests.", ["status"])

fn error(status :: Int, message :: String) = HTTP.response(status, json { error: message })

# The request may have taken effect, so the client must repeat it with the same order id.
fn unavailable(cause) do
  Log.warning("the stock is unavailable", json { cause: "${cause}" })
  error(503, "the shop is unavailable, please retry")
end

fn show(request) do
  let product = Request.param(request, "product").unwrap()
  if not products().contains(product) do
    return error(404, "no such product")
  end
  case Service.attempt(fn -> Stock.available(product) end) do
    Ok(available) -> HTTP.response(200, json { product: product, available: available })
    Err(cause) -> unavailable(cause)
  end
end

fn show_low_stock(_) do
  case low_stock() do
    Ok(names) -> HTTP.response(200, json { products: names })
    Err(cause) -> unavailable(cause)
  end
end

fn sell(product :: String, id :: String) do
  if not products().contains(product) do
    return error(404, "no such product")
  end
  if id.length() > 64 do
    return error(400, "an order id has at most 64 characters")
  end
  # For 24 hours, a call that repeats the `id:` gets the first reply and sells nothing.
  case Service.attempt(fn -> Stock.sell(product, id, id: id) end) do
    Ok(true) -> HTTP.response(200, json { product: product, order: id })
    Ok(false) -> error(409, "sold out")
    Err(cause) -> unavailable(cause)
  end
end

fn order(request) do
  let product = Request.param(request, "product").unwrap()
  let response = sell(product, Request.param(request, "id").unwrap())
  Metric.add(orders, ["${response.status}"], 1.0)
  response
end

pub fn router() do
  HTTP.router()
    |> HTTP.on_get("/health", fn _ -> HTTP.response(200, json { status: "ok" }) end)
    |> HTTP.on_get("/low-stock", show_low_stock)
    |> HTTP.on_get("/stock/:product", show)
    |> HTTP.on_put("/stock/:product/orders/:id", order)
end
