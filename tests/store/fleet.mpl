# With `seed`, it stores one cart and three unfinished runs, and waits until it is killed.
# With a number, it exits when that many timers and runs have reported to the tally.

struct Basket do
  owner :: String
  cents :: Int
  items :: List<String>
end

@entity service Tally do
  fn init() -> Int = 0

  cast Add() do |count|
    count + 1
  end

  call Count() :: Int do |count|
    (count, count)
  end
end

@entity service Cart do
  fn init(key :: String) -> Basket = Basket {
    owner: key,
    cents: 0,
    items: []
  }

  call Put(item :: String, cents :: Int) :: Int do |basket|
    Cart.remind(Service.key(), after: 8640000000, timer: "reminder")
    let total = basket.cents + cents
    (%{basket | cents: total, items: basket.items ++ [item]}, total)
  end

  cast Remind() do |basket|
    Tally.add()
    basket
  end
end

@step fn price(n :: Int) -> Int = n * 100

@step fn ship(is_slow :: Bool) -> Bool do
  if is_slow and List.contains(Env.args(), "seed") do
    println("shipping")
    Timer.sleep(500000)
  end
  true
end

fn note() -> Signal<String> = Signal.of("note")

@workflow fn order(kind :: String) -> Int do
  let cents = price(3)
  if kind != "executing" do
    Workflow.sleep(8640000000)
  end
  if kind == "signalled" and Workflow.receive(note(), 0) != Some("hello") do
    panic("the signal is lost")
  end
  ship(kind == "executing")
  Tally.add()
  cents
end

fn wait_for(count :: Int) do
  if Tally.count() < count do
    Timer.sleep(50)
    wait_for(count)
  end
end

fn main() do
  case String.to_int(List.head(Env.args())) do
    Some(count) -> wait_for(count)
    None -> do
      Cart.put("cart", "tea", 450, id: "first")
      Workflow.start("sleeping", order, "sleeping")
      Workflow.signal(Workflow.start("signalled", order, "signalled"), note(), "hello")
      Workflow.start("executing", order, "executing")
      ()
    end
  end
end
