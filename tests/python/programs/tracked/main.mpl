# Fails in each way that an error tracker must report once, and in some that it must not report.

@step(retries: 0) @python("shop.charge") fn charge() -> Int
@step(retries: 0) @python("shop.charge_later") fn charge_later() -> Int
@step(retries: 0) @python("shop.charge") fn handled() -> Int ! String
@step(retries: 2) @python("shop.flaky") fn flaky() -> Int
@step(retries: 0) @python("shop.segfault", :process) fn segfault() -> Int
@step(retries: 0) @python("shop.segfault_once") fn segfault_once() -> Int

@step(retries: 0) fn broken() -> Int = panic("in a step")

@step(retries: 0) fn busy() -> Int = Workflow.retry("busy")

@workflow fn order(kind :: String) -> Int do
  case kind do
    "sync" -> charge()
    "async" -> charge_later()
    "handled" -> handled().unwrap_or(0)
    "flaky" -> flaky()
    "segfault" -> segfault()
    "segfault_once" -> segfault_once()
    "step" -> broken()
    "busy" -> busy()
    _ -> panic("in a body")
  end
end

fn fail(place :: String) -> Int = panic("in ${place}")

service Till do
  fn init() -> Int = 0

  call Sell() :: Int do |count|
    (count, fail("a service"))
  end
end

@entity service Account do
  fn init(_name :: String) -> Int = 0

  call Pay() :: Int do |count|
    (count, fail("an entity"))
  end
end

@sharded service Room do
  fn init(_name :: String) -> Int = 0

  call Join() :: Int do |count|
    (count, fail("a key"))
  end
end

actor child() do
  fail("a child")
  ()
end

supervisor Shop do
  strategy: one_for_one
  child worker do
    start: fn -> spawn(child) end
    restart: temporary
  end
end

pub fn run(kinds :: List<String>) do
  for kind in kinds do
    let _ = Workflow.await(Workflow.start(kind, order, kind), 60000)
  end
  ()
end

fn main() do
  spawn(Shop)
  run(Env.args())
  let _ = Service.attempt(fn -> Till.sell(Till.start()) end)
  let _ = Service.attempt(fn -> Account.pay("ann") end)
  let _ = Service.attempt(fn -> Room.join("red") end)
  let port = Env.get("PORT", "").to_int().unwrap()
  spawn(fn ->
    HTTP.router()
      |> HTTP.on_get("/", fn _ -> HTTP.response(fail("a handler"), "") end)
      |> HTTP.serve(port)
  end)
  request(port)
  fail("main")
  ()
end

fn request(port :: Int) do
  if Http.send(Http.build(:get, "http://127.0.0.1:${port}/")).is_err() do
    Timer.sleep(10)
    request(port)
  end
end
