# These simulations start no node, so that the default tier can run them.

let machines = ["a", "b"]

fn program(version :: String) do
  Sim.note("start", version)
  Timer.sleep(500)
  spawn(fn -> Timer.sleep(86400000) end)
  Sim.note("ready", version)
end

fn starts(version) = Sim.history("start").filter(fn ((_, text)) -> text == version end)

test("a deployment replaces one ready machine at a time, in a random order") do
  Sim.run(12, fn ->
    for name in machines do
      Sim.start(name, fn -> program("old") end)
    end
    Sim.always("one machine is ready", fn ->
      Sim.history("ready").length() < 2 or Sim.notes("ready").size() > 0
    end)
    let began = Timer.now_ms()
    Sim.rolling_deploy(machines, fn -> program("new") end)
    assert_eq(Sim.notes("ready"), %{"a" => "new", "b" => "new"})
    let order = starts("new").map(Tuple.first)
    Sim.sometimes("a is first", order.head() == "a")
    Sim.sometimes("b is first", order.head() == "b")
    Sim.sometimes("a new machine restarts before the last step", order.length() == 3)
    assert(order.length() == 2 or order.get(0) == order.get(1))
    let duration = Timer.now_ms() - began
    Sim.sometimes("two steps are short", order.length() == 2 and duration < 6000)
    Sim.sometimes("two steps are long", order.length() == 2 and duration > 7000)
  end)
end

fn tick() do
  while true do
    Timer.sleep(700)
    Sim.note("tick", "${Timer.now_ms()}")
  end
end

test("a stop comes after a random delay, and sometimes directly after an event") do
  Sim.run(8, fn ->
    let began = Timer.now_ms()
    Sim.start("a", fn -> spawn(tick) end)
    spawn(fn -> Sim.rolling_deploy(["a"], fn -> spawn(tick) end) end)
    assert_eq(Sim.on("a", fn -> Timer.sleep(59000) end), Err("down"))
    let stopped = Timer.now_ms()
    let ticks = Sim.history("tick").map(fn ((_, ms)) -> ms.to_int().unwrap() end)
    Sim.sometimes("the stop is late", stopped - began > 1500)
    Sim.sometimes("the stop follows an event", ticks.any(fn ms -> stopped - ms < 5 end))
  end)
end

test("a machine never becomes ready") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> program("old") end)
    Sim.rolling_deploy(["a"], fn -> Timer.sleep(86400000) end)
  end)
end

test("a machine is named twice") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> program("old") end)
    Sim.rolling_deploy(["a", "a"], fn -> program("new") end)
  end)
end

actor worker() do
  receive do
    "work" -> Sim.note("event", "work")
    after 300 -> Sim.note("event", "timeout")
  end
end

fn send_to_worker(message :: String, then) do
  let pid = spawn(worker)
  Timer.sleep(100)
  Sim.note("sending", "")
  send(pid, message)
  Timer.sleep(500)
  Sim.note("event", "sender")
  then(pid)
  Timer.sleep(86400000)
end

# Return the events of a machine whose worker stalls for 5 seconds when it gets `message`.
fn events(message :: String, ms :: Int, then) do
  Sim.start("a", fn -> send_to_worker(message, then) end)
  Timer.sleep(50)
  Sim.at("before process worker", fn machine -> Sim.stall(machine, 5000) end)
  Timer.sleep(ms)
  Sim.history("event").map(Tuple.second)
end

test("the other processes overtake a stalled one") do
  Sim.run(2, fn -> assert_eq(events("work", 6000, fn _ -> () end), ["sender", "work"]) end)
end

test("a stall postpones a timeout") do
  Sim.run(2, fn -> assert_eq(events("other", 6000, fn _ -> () end), ["sender", "timeout"]) end)
end

fn kill(pid) do
  Process.monitor(pid)
  Process.exit(pid, "killed")
  receive do
    (:down, _, _, _) -> Sim.note("event", "down")
  end
end

test("an exit signal finishes a stall") do
  Sim.run(2, fn -> assert_eq(events("work", 1000, kill), ["sender", "down"]) end)
end

service Echo do
  fn init() = ()

  call Ping() :: () do |state|
    Timer.sleep(1)
    (state, ())
  end
end

test("a stall excuses the timeout of a call") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> Timer.sleep(86400000) end)
    Sim.at("before process Echo", fn machine -> Sim.stall(machine, 6000) end)
    assert(Sim.on("a", fn -> Echo.ping(Echo.start()) end).is_err())
  end)
end

test("chaos offers no outage to a program without a database") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> Timer.sleep(86400000) end)
    Sim.chaos(1000, [:outage, :skew])
  end)
end

service Counter do
  fn init() = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end
end

fn add_later() do
  let counter = Counter.start()
  Timer.sleep(1000)
  Counter.add(counter)
end

test("every seed can stall a handler that could run inline") do
  Sim.run(4, fn ->
    Sim.start("a", fn -> Timer.sleep(86400000) end)
    spawn(fn ->
      Timer.sleep(500)
      Sim.at("before process Counter", fn machine -> Sim.stall(machine, 9000) end)
    end)
    assert(Sim.on("a", add_later).is_err())
  end)
end

fn measure() do
  let echo = Echo.start()
  while true do
    Timer.sleep(200)
    let began = Timer.now_ms()
    Echo.ping(echo)
    assert(Timer.now_ms() - began < 1000)
  end
end

test("chaos stalls a local call") do
  Sim.run(10, fn ->
    Sim.start("a", measure)
    Sim.chaos(8000, [:stall])
  end)
end
