# Prepaid wallets, release 2, which adds refunds. A client repeats a failed request with the same
# idempotency key. `changed_request_id.test.mpl` describes the bug.

let fixed = false

@entity service Wallet do
  fn init(_owner :: String) = 0

  call Add(cents :: Int) :: Int do |balance|
    (balance + cents, balance + cents)
  end

  call Balance() :: Int do |balance|
    (balance, balance)
  end
end

fn owner(request) = Request.param(request, "owner").unwrap()

fn key(request) = Request.header(request, "Idempotency-Key").unwrap()

fn cents(request) = Request.body(request).to_int().unwrap()

fn respond(action :: Fun() -> Int) do
  case Service.attempt(action) do
    Ok(balance) -> HTTP.response(200, "${balance}")
    Err(error) -> HTTP.response(503, "${error}")
  end
end

fn top_up(request) do
  let id = if fixed do
    key(request)
  else
    "top-up:${key(request)}"
  end
  respond(fn -> Wallet.add(owner(request), cents(request), id: id) end)
end

# Another system chooses the keys of refunds, so they need their own namespace.
fn refund(request) do
  let id = "refund:${key(request)}"
  respond(fn -> Wallet.add(owner(request), cents(request), id: id) end)
end

fn show(request) = respond(fn -> Wallet.balance(owner(request)) end)

pub fn serve() do
  Node.start_from_env().unwrap()
  HTTP.router()
    |> HTTP.on_post("/wallets/:owner/top-ups", top_up)
    |> HTTP.on_post("/wallets/:owner/refunds", refund)
    |> HTTP.on_get("/wallets/:owner", show)
    |> HTTP.serve(8080)
end
