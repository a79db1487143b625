# An entity holds its casts to keys, and the messages behind them, until its turn succeeds or waits.

@sharded service Notes do
  fn init() -> List<Int> = []

  cast Put(n :: Int) do |items|
    items.append(n)
  end

  call Take() :: List<Int> do |items|
    ([], items)
  end

  call Me() :: Pid<Int> do |items|
    (items, self())
  end

  receive do |items|
    n -> items.append(n)
  end
end

service Relay do
  fn init() = 0

  cast Forward(n :: Int) do |count|
    Notes.put(n)
    count
  end

  # This handler is short enough to run on the stack of its caller.
  call Put(n :: Int) :: () do |count|
    Notes.put(n)
    (count, ())
  end

  call Take() :: List<Int> do |count|
    (count, Notes.take())
  end

  call Count() :: Int do |count|
    (count, count)
  end
end

@entity service Account do
  fn init(_name :: String) = ""

  call Open() :: () do |_text|
    ("open", ())
  end

  call Pay(parts :: Int) :: Int do |text|
    Notes.put(1)
    (text, 1 / parts)
  end

  call Mix(parts :: Int) :: Int do |text|
    let (notes, relay) = (Notes.me(), Relay.start())
    Notes.put(1)
    send(notes, 2)
    Notes.put(3)
    Relay.forward(relay, 4)
    (text, 1 / parts)
  end

  call Read() :: List<List<Int>> do |text|
    let relay = Relay.start()
    Notes.put(1)
    let direct = Notes.take()
    Notes.put(2)
    (text, [direct, Relay.take(relay)])
  end

  call Wait(parts :: Int) :: Int do |text|
    let relay = Relay.start()
    Notes.put(1)
    Timer.sleep(0)
    Notes.put(2)
    Relay.count(relay)
    Notes.put(3)
    Relay.put(relay, 4)
    Notes.put(5)
    (text, 1 / parts)
  end

  call Grow() :: () do |_text|
    Notes.put(1)
    ("x".repeat(2000000), ())
  end

  cast Retry(parts :: Int) do |text|
    Notes.put(1)
    "${text}${1 / parts}"
  end

  call Order() :: () do |text|
    Account.retry("payer", 0)
    (text, ())
  end
end

fn show(title :: String, action) do
  let is_ok = Service.attempt(action).is_ok()
  Timer.sleep(50)
  println("${title}: ${is_ok} ${Notes.take()}")
end

fn main() do
  show("first turn", fn -> Account.pay("ann", 0) end)
  Account.open("ann")
  for parts in [0, 1] do
    show("pay", fn -> Account.pay("ann", parts) end)
    show("mix", fn -> Account.mix("ann", parts) end)
    show("wait", fn -> Account.wait("ann", parts) end)
  end
  println("read: ${Account.read("ann")}")
  show("oversized state", fn -> Account.grow("ann") end)
  show("stored cast", fn -> Account.order("ann") end)
end
