# Two races that the FIFO order of production hides, each with its repair.
service Counter do
  fn init() = 0

  call Get() :: Int do |n|
    (n, n)
  end

  cast Put(n :: Int) do |_|
    n
  end

  cast Increment() do |n|
    n + 1
  end
end

actor adder(counter :: Pid, other_calls :: Int, atomic :: Bool) do
  for _ in 0..other_calls do
    Counter.get(counter)
  end
  if atomic do
    Counter.increment(counter)
  else
    Counter.put(counter, Counter.get(counter) + 1)
  end
end

# The update is lost only if one process falls six calls behind the other.
fn add_twice(atomic :: Bool) do
  Sim.start("a", fn ->
    let counter = Counter.start()
    spawn(adder, counter, 0, atomic)
    spawn(adder, counter, 6, atomic)
    Timer.sleep(100)
    Sim.note("sum", "${Counter.get(counter)}")
  end)
  Timer.sleep(1000)
  assert_eq(Sim.history("sum"), [("a", "2")])
end

actor cache() do
  receive do
    _ -> ()
  end
end

# Nothing waits between the check and the registration, so only preemption exposes the race.
actor user(checks_result :: Bool) do
  if not Process.alive(Process.whereis("cache")) do
    if Process.register("cache", spawn(cache)) == 0 or not checks_result do
      Sim.note("owner", "yes")
    end
  end
end

fn register_twice(checks_result :: Bool) do
  Sim.start("a", fn -> [spawn(user, checks_result), spawn(user, checks_result)] end)
  Timer.sleep(1000)
  assert_eq(Sim.history("owner").length(), 1)
end

test("lost update") do
  Sim.run(fn -> add_twice(false) end)
end

test("check, then act") do
  Sim.run(fn -> register_twice(false) end)
end

test("repaired: lost update") do
  Sim.run(40, fn -> add_twice(true) end)
end

test("repaired: check, then act") do
  Sim.run(40, fn -> register_twice(true) end)
end
