# With OLD set, each run stops in the state that its id names. Otherwise all of them finish.

struct Order do
  placed :: DateTime
  note :: String?
  due :: DateTime? = None
end

@entity service Wallet do
  fn init(_owner :: String) = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end
end

@python("time.sleep(seconds)") fn hold(order :: Order, seconds :: Int) -> ()

let go :: Signal<Int> = Signal.of("go")

fn is_old() = Env.get("OLD", "") != ""

fn delay() = if is_old() do
  500
else
  0
end

fn effect() do
  let key = Workflow.idempotency_key()
  let count = Wallet.add(Workflow.id(), id: "add-${key}")
  println("effect ${Workflow.id()} ${key} ${count}")
end

fn slow_effect() do
  effect()
  Timer.sleep(1000 * delay())
end

fn failing_effect() do
  effect()
  if is_old() do
    Workflow.retry("busy")
  end
end

@step fn check(order :: Order) -> Order do
  println("checked ${Workflow.id()}")
  order
end

@step fn in_mesh(_order :: Order) = slow_effect()

@step fn in_python(order :: Order) do
  effect()
  hold(order, delay())
end

@step(retries: 99) fn flaky() = failing_effect()

@step(retries: 0) fn broken() = failing_effect()

@step(concurrency: 1) fn limited() = slow_effect()

@step fn inner() = effect()

let hidden = [inner, inner]

@step fn outer() do
  for step in hidden do
    step()
  end
  Timer.sleep(1000 * delay())
end

@workflow fn flow(input :: Order) -> Int ! String do
  let order = check(input)
  case Workflow.id() do
    "mesh" -> in_mesh(order)
    "python" -> in_python(order)
    "retrying" -> flaky()
    "blocked" -> broken()
    "permit1" | "permit2" -> limited()
    "nested" -> outer()
    "sleeping" -> Workflow.sleep(3600000)
    "parent" -> return Workflow.await(Workflow.start("child", flow, order), 10000000000000).unwrap()
    "child" -> return Ok(Workflow.receive(go, 10000000000000).unwrap())
    _ -> do
      Workflow.on_failure(fn -> in_mesh(order) end)
      return Err("declined")
    end
  end
  Ok(0)
end

fn main() do
  let time = DateTime.from_unix_ms(1500000000123).unwrap()
  let order = Order {
    placed: time,
    note: Some("fragile"),
    due: Some(time)
  }
  let ids = "mesh python retrying permit1 permit2 nested sleeping parent compensating blocked"
  let runs = ids.split(" ").map(fn id -> Workflow.start(id, flow, order) end)
  if not is_old() do
    Workflow.signal(Workflow.handle("child", flow), go, 7)
  end
  for run in runs do
    println("result ${Workflow.await(run, 60000)}")
  end
end
