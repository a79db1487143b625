# The program of the nodes in the tests of tokens. Code that no token may reach prints `BREACH`.
pub type Payment do
  Cash
  Card(number :: String, months :: Int?)
end

pub struct Box<T> do
  item :: T
  note :: String = ""
end

pub struct Order do
  lines :: Map<String, Box<Int>>
  sizes :: Set<Float>
  payment :: Payment
  total :: Decimal
  due :: DateTime?
  extra :: Json
  outcome :: (Bool, Bytes) ! String
end

fn weigh(order :: Order) -> Int do
  let counts = for (name, box) in order.lines.to_list() do
    box.item + name.length() + box.note.length()
  end
  let months = case order.payment do
    Card(number, Some(months)) -> months + number.length()
    _ -> 0
  end
  counts.length() + "${order.sizes} ${order.total} ${order.due} ${order.outcome} ${months}".length()
end

fn breach() -> String do
  println("BREACH")
  "the secret"
end

@entity service Account do
  fn init(_owner :: String) = 0

  call Deposit(cents :: Int) :: Int do |balance|
    (balance + cents, balance + cents)
  end

  call Weigh(order :: Order, tags :: List<Atom>) :: Bool do |balance|
    (balance, weigh(order) > tags.length() or tags == [:urgent])
  end

  cast Credit(cents :: Int) do |balance|
    balance + cents
  end

  call Reveal() :: String do |balance|
    (balance, breach())
  end

  watch Load(order :: Order) :: Int do |_balance, boxes :: List<Box<String>>|
    weigh(order) + boxes.map(fn box -> box.item.length() end).length()
  end

  watch Hidden() :: String do |_balance|
    "the secret"
  end
end

service Prices do
  fn init() = 450

  call Quote(count :: Int) :: Int do |cents|
    (cents, cents * count)
  end

  call Watch(watcher :: Pid<Int>) :: String do |cents|
    send(watcher, cents)
    (cents, "ok")
  end

  call Reveal() :: String do |cents|
    (cents, breach())
  end
end

actor auth() do
  receive do
    _ -> breach()
  end
  auth()
end

pub fn address() -> Signal<Box<String>> = Signal.of("address")

pub fn approval() -> Signal<Bool> = Signal.of("approval")

pub fn progress() -> Stream<Int> = Stream.of("progress")

pub fn room(name :: String) -> Group<Box<Int>> = Group.of("room/${name}")

pub fn audit() -> Group<String> = Group.of("audit")

@workflow pub fn checkout(cents :: Int) -> Int do
  Workflow.emit(progress(), cents)
  case Workflow.receive(address(), 86400000) do
    Some(box) -> cents + box.item.length()
    None -> 0
  end
end

@step fn pay_out() = breach()

@workflow pub fn payout() -> String do
  pay_out()
end

@workflow pub fn review() -> String do
  case Workflow.receive(approval(), 86400000) do
    Some(_) -> pay_out()
    None -> ""
  end
end

fn main() do
  let path = Env.get("COOKIE_FILE", "")
  Node.start(Env.get("NODE", ""), Node.read_cookie(path).unwrap_or(Env.get("COOKIE", "")))
  Global.register("prices", Prices.start())
  let guard = spawn(auth)
  Global.register("auth", guard)
  Group.join(audit(), guard)
  Account.deposit("warm-up", 0)
  println("ready ${Node.self()}")
end
