# Entities, timers, leases and groups under one fault at a time, with the default settings.

let nodes = ["a", "b", "c"]

let keys = (0..12).to_list()

fn changes() -> Group<String> = Group.of("changes")

fn wall_clock() = DateTime.to_unix_ms(DateTime.utc_now())

@entity service Log do
  fn init(_key :: Int) -> List<Int> = []

  call Add(item :: Int) :: Int do |items|
    Group.publish(changes(), "${Service.key()}:${item}")
    (items.append(item), items.length() + 1)
  end

  call Items() :: List<Int> do |items|
    (items, items)
  end

  call Owner() :: String do |items|
    (items, Node.self())
  end

  cast Set(delay :: Int) do |items|
    Log.ring(Service.key(), delay, wall_clock() + delay, after: delay, timer: "ring")
    items
  end

  cast Cancel(wait :: Int) do |items|
    Timer.sleep(wait)
    Service.cancel("ring")
    items
  end

  cast Ring(delay :: Int, due :: Int) do |items|
    assert(wall_clock() >= due)
    items.append(delay)
  end
end

actor subscriber() do
  receive do
    change -> Sim.note("change", change)
  end
  subscriber()
end

fn node() do
  Node.start_from_env().unwrap()
  Group.join(changes(), spawn(subscriber))
  Timer.sleep(3600000)
end

fn on<T>(name :: String, body :: Fun() -> T) = Sim.on(name, body).unwrap()

fn on_keys<T>(name :: String, body :: Fun(Int) -> T) -> List<T> do
  on(name, fn ->
    keys
      .map(fn key -> Job.async(fn -> body(key) end) end)
      .map(fn job -> Job.await(job).unwrap() end)
  end)
end

fn owners(name :: String) = on_keys(name, Log.owner)

fn start(names :: List<String>) do
  for name in names do
    Sim.start(name, %{"MESH_STORE" => "sqlite:${Sim.shared("store.db")}"}, node)
  end
end

fn wait_for_owners(count :: Int) do
  Timer.sleep(4000)
  assert_eq(owners("a").sort().dedup().length(), count)
end

# Injects `fault` while the node "a" writes to each key. A call that fails panics.
fn write_during(fault :: Fun() -> ()) do
  start(nodes)
  wait_for_owners(3)
  let writer = Job.async(fn ->
    for round in 1..4 do
      assert_eq(on_keys("a", fn key -> Log.add(key, round) end), keys.map(fn _ -> round end))
    end
  end)
  Timer.sleep(Random.int(0..60))
  fault()
  Job.await(writer).unwrap()
  assert_eq(on_keys("b", Log.items), keys.map(fn _ -> [1, 2, 3] end))
end

test("a crash fails no call of another node") do
  Sim.run(2, fn -> write_during(fn -> Sim.crash("c") end) end)
end

test("a graceful shutdown fails no call, and needs no eviction") do
  Sim.run(2, fn ->
    write_during(fn -> Sim.stop("c") end)
    assert(Timer.now_ms() < 5000)
  end)
end

test("a partition between nodes moves no entity") do
  Sim.run(2, fn ->
    write_during(fn ->
      let before = owners("a")
      Sim.partition(["c"])
      Timer.sleep(6000)
      Sim.reset("a", "c")
      Sim.heal()
      assert_eq(owners("a"), before)
    end)
  end)
end

test("a new node takes entities, and none moves between the others") do
  Sim.run(2, fn ->
    start(["a", "b"])
    wait_for_owners(2)
    let before = owners("a")
    start(["c"])
    wait_for_owners(3)
    assert(before.zip(owners("a")).all(fn ((old, new)) -> new == old or new.starts_with("c@") end))
  end)
end

test("a replaced owner answers nothing stale and publishes nothing") do
  Sim.run(2, fn ->
    start(nodes)
    wait_for_owners(3)
    let key = keys.find(fn key -> on("a", fn -> Log.owner(key) end).starts_with("c@") end).unwrap()
    let late = fn body ->
      Job.async(fn ->
        on("c", fn ->
          Timer.sleep(1000)
          Service.attempt(body)
        end)
      end)
    end
    let read = late(fn -> Log.items(key).length() end)
    let write = late(fn -> Log.add(key, 2) end)
    Timer.sleep(500)
    Sim.pause("c")
    assert_eq(on("a", fn -> Log.add(key, 1) end), 1)
    Sim.resume("c")
    assert_eq([Job.await(read), Job.await(write)], [Ok(Err(Timeout)), Ok(Err(Timeout))])
    assert_eq(on("c", fn -> Log.items(key) end), [1])
    assert_eq(Sim.history("change").map(fn ((_, change)) -> change end).dedup(), ["${key}:1"])
  end)
end

test("timers that fall due while all nodes are down fire once, unless they were removed") do
  Sim.run(2, fn ->
    start(["a", "b"])
    on("a", fn ->
      Log.set(0, 1000)
      Log.set(1, 9000)
      Log.set(2, 1000)
      Log.set(2, 2000)
      # This timer falls due during the turn that cancels it.
      Log.set(3, 200)
      Log.cancel(3, 400)
    end)
    Sim.crash("a")
    Sim.crash("b")
    Timer.sleep(5000)
    Sim.restart("a")
    Sim.restart("b")
    Timer.sleep(5000)
    assert_eq(on_keys("b", Log.items).take(4), [[1000], [9000], [2000], []])
  end)
end
