# The workloads of `./scripts/bench sim`. Each test passes with every seed.
service Counter do
  fn init() = 0

  call Next() :: Int do |n|
    (n + 1, n)
  end
end

actor racer(counter :: Pid) do
  for _ in 0..6 do
    Counter.next(counter)
  end
end

fn race() do
  Sim.start("a", fn ->
    let counter = Counter.start()
    spawn(racer, counter)
    spawn(racer, counter)
  end)
  Timer.sleep(1000)
end

# Calls the counter of the whole cluster, and takes over if there is none.
actor client(counter :: Pid, interval :: Int) do
  Timer.sleep(interval)
  Global.register("counter", counter)
  let _ = Service.attempt(fn -> Counter.next(Global.whereis("counter")) end)
  client(counter, interval)
end

fn cluster(names :: List<String>, interval :: Int) do
  for name in names do
    Sim.start(name, fn ->
      let _ = Node.start_from_env()
      spawn(client, Counter.start(), interval)
    end)
  end
end

fn faults(names :: List<String>, interval :: Int) do
  cluster(names, interval)
  Sim.chaos(180000)
end

fn hours() do
  cluster(["a", "b", "c"], 3600000)
  Timer.sleep(7200000)
end

fn lease() do
  for name in ["a", "b", "c"] do
    Sim.start(name, fn ->
      let _ = Node.start_from_env()
      while true do
        let _ = Lease.hold("report", fn _ -> Timer.sleep(30000) end)
        Timer.sleep(1000)
      end
    end)
  end
  Sim.chaos(120000, [:crash, :pause, :skew])
end

test("one node, a race") do
  Sim.run(race)
end

test("three nodes, 180 virtual s of faults") do
  Sim.run(fn -> faults(["a", "b", "c"], 10000) end)
end

test("three nodes, SQLite lease, 120 virtual s") do
  Sim.run(lease)
end

test("three nodes, 2 virtual hours") do
  Sim.run(hours)
end

test("five nodes with many calls, 180 virtual s") do
  Sim.run(fn -> faults(["a", "b", "c", "d", "e"], 1000) end)
end
