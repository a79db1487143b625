import Api
from Sales import Stock

fn order(id :: String) = HTTP.dispatch(Api.router(), "PUT", "/stock/sencha/orders/${id}", "").status

test("a repeated order sells once, even after a restart") do
  assert_eq(order("a"), 200)
  Entity.restart()
  assert_eq(order("a"), 200)
  assert_eq(Stock.available("sencha"), 9)
end

test("a product sells out") do
  for number in 0..10 do
    assert_eq(order("${number}"), 200)
  end
  assert_eq(order("late"), 409)
end

test("an unknown product and a long order id are rejected") do
  assert_eq(HTTP.dispatch(Api.router(), "PUT", "/stock/gold/orders/a", "").status, 404)
  assert_eq(order("a".repeat(65)), 400)
end

test("the health check passes") do
  assert_eq(HTTP.dispatch(Api.router(), "GET", "/health", "").status, 200)
end
