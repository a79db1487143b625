# A payment provider for the demonstration, which moves no money. Delete this file in a real shop.
# It loses its first response to every charge, and declines a cart's first charge above $20.

from Payments import Payment

# The state is the status for each idempotency key of one cart.
@entity service DemoAccount do
  fn init(_cart :: String) -> Map<String, Int> = %{}

  call Charge(key :: String, cents :: Int) :: Int do |statuses|
    DemoAccount.forget(Service.key(), after: 3600000, timer: "forget")
    case statuses.has_key(key) do
      true -> (statuses, statuses.get(key))
      false when cents > 2000 and statuses == %{} -> (statuses.put(key, 402), 504)
      false -> (statuses.put(key, 200), 504)
    end
  end

  cast Forget() do |statuses|
    Service.delete()
    statuses
  end
end

fn charge(request) do
  case (Request.header(request, "Idempotency-Key"), Payment.from_json(Request.body(request))) do
    (Some(key), Ok(body)) -> HTTP.response(DemoAccount.charge(body.cart, key, body.cents), "")
    _ -> HTTP.response(400, "a charge needs an idempotency key and a payment")
  end
end

pub fn add_routes(router :: Router) -> Router do
  router
    |> HTTP.on_post("/demo-provider/charges", charge)
    |> HTTP.on_post("/demo-provider/refunds", fn _ -> HTTP.response(200, "") end)
end
