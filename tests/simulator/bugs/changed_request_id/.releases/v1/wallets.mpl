# Prepaid wallets, release 1. A client repeats a failed request with the same idempotency key.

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
  respond(fn -> Wallet.add(owner(request), cents(request), id: key(request)) end)
end

fn show(request) = respond(fn -> Wallet.balance(owner(request)) end)

pub fn serve() do
  Node.start_from_env().unwrap()
  HTTP.router()
    |> HTTP.on_post("/wallets/:owner/top-ups", top_up)
    |> HTTP.on_get("/wallets/:owner", show)
    |> HTTP.serve(8080)
end
