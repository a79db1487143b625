# Remote service calls whose request is rejected or whose reply cannot be sent. Without arguments,
# this program hosts the service. The test changes `Item` and `Crate` in the client's copy.
struct Item do
  weight :: Int
end

struct Crate do
  items :: Int
end

service Store do
  fn init() -> Int do
    0
  end

  call Apply(pattern :: Regex) :: Int do |n|
    (n + 1, n)
  end

  call Length(text :: String) :: Int do |n|
    (n + 1, String.length(text))
  end

  call Weigh(item :: Item) :: Int do |n|
    (n + 1, item.weight)
  end

  call Crate() :: Crate do |n|
    (n + 1, Crate { items: n })
  end

  call Pattern() :: Regex do |n|
    (n + 1, ~r/a+/)
  end

  call Long(size :: Int) :: String do |n|
    (n + 1, doubled("x", size))
  end

  call Price(cents :: Int) :: Int do |n|
    (n + 1, cents)
  end

  cast Pay(cents :: Int) do |n|
    n + cents
  end

  call Calls() :: Int do |n|
    (n, n)
  end
end

fn doubled(text :: String, size :: Int) -> String do
  if String.length(text) >= size do
    text
  else
    doubled(text <> text, size)
  end
end

actor bystander() do
  receive do
    message -> do
      println("a stray message: ${message}")
      bystander()
    end
  end
end

actor attempt() do
  receive do
    work -> work()
  end
end

fn main() do
  case Env.args() do
    [] -> do
      Node.start("server@127.0.0.1:0", "refusals")
      Global.register("store", Store.start())
      Global.register("bystander", spawn(bystander))
      println(Node.self())
    end
    other :: _ -> println("${spawn(client, other)}")
  end
end

actor client(other :: String) do
  Node.start("client@127.0.0.1:0", "refusals")
  Node.connect(other)
  let store = Global.whereis("store")
  let try = fn label, work ->
    let caller = spawn(attempt)
    Process.monitor(caller)
    send(caller, work)
    receive do
      (:down, _, _, reason) -> println("${label}: ${reason}")
    end
  end
  try("unsendable", fn -> println("${Store.apply(store, ~r/a/)}") end)
  try("long argument", fn -> println("${Store.length(store, doubled("x", 67108864))}") end)
  try("no service", fn -> println("${Store.calls(Global.whereis("bystander"))}") end)
  try("argument", fn -> println("${Store.weigh(store, Item { weight: 1 })}") end)
  try("reply", fn -> println("${Store.crate(store).items}") end)
  try("regex", fn -> println("${Regex.is_match(Store.pattern(store), "a")}") end)
  try("long reply", fn -> println("${String.length(Store.long(store, 67108864))}") end)
  try("types", fn -> println("${Store.price(store, 5)}") end)
  Store.pay(store, 5)
  println("calls: ${Store.calls(store)}")
  send(Global.whereis("bystander"), :end)
  Node.stop()
end
