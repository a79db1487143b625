# Customers compete for two items on three nodes that crash, pause and lose their network.

import Api
import Orders
from Sales import Cart, Contents, Stock

fn machines() = ["a", "b", "c"]

# Run `action` on random machines until one of them answers, as a load balancer would.
fn retry(action) do
  case Sim.on(machines().get(Random.int(0..3)), fn -> Entity.attempt(action) end) do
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

# Check out at about the time when the reservation expires. Return the acknowledged orders.
fn customer(name :: String, visit :: Int) -> List<(String, Contents)> do
  let id = "${name}-${visit}"
  request("POST", "/stock/assam/restock")
  request("PUT", "/carts/${id}/items/assam")
  Timer.sleep(Random.int(0..1500))
  let (status, body) = request("POST", "/carts/${id}/checkout")
  Sim.sometimes("a checkout succeeds", status == 200)
  Sim.sometimes("a checkout is too late", status == 409)
  let orders = for order in [Contents.from_json(body)] when status == 200 do
    Sim.note("sold", "${order.unwrap().items}")
    # Any node lists the order as soon as the checkout has returned.
    let (_, listing) = request("GET", "/orders")
    assert(listing.contains("\"${id}\""))
    (id, order.unwrap())
  end
  if visit >= 5 and Sim.history("chaos") != [] do
    orders
  else
    orders ++ customer(name, visit + 1)
  end
end

fn sold() = Sim.history("sold").map(fn ((_, item)) -> item end)

test("no item is sold twice, and no order is lost") do
  Sim.run(fn ->
    for name in machines() do
      Sim.start(name, %{"SHOP_STOCK" => "2", "SHOP_RESERVATION_MS" => "1000"}, Api.serve)
    end
    Sim.always("no item is sold twice", fn -> sold() == sold().uniq() end)
    let customers = ["ann", "bob", "eve"].map(fn name -> Job.async(fn -> customer(name, 0) end) end)
    Sim.chaos(10000)
    Sim.note("chaos", "over")
    let orders = customers.flat_map(fn job -> Job.await(job).unwrap() end)

    Sim.eventually("all reservations end", 60000, fn ->
      retry(fn -> Stock.get("assam").reserved end) == 0
    end)
    assert_eq(retry(fn -> Stock.get("assam").sold end), orders.length())
    let listed = retry(fn ->
      Orders.newest(0, None, 1000).unwrap().map(fn order -> order.id end)
    end)
    assert_eq(listed.sort(), orders.map(fn ((id, _)) -> id end).sort())
    for (id, order) in orders do
      assert_eq(retry(fn -> Cart.get(id) end), order)
    end
  end)
end
