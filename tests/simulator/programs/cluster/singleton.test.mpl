# A singleton under faults, with and without a store.

from Nodes import node, on

service Desk do
  fn init() do
    # This makes the instance immune to links.
    Process.trap_exit(true)
    Sim.note("desk", "init")
    Process.register("desk", Process.self())
    0
  end

  call Host() :: String do |n|
    (n, Node.self().slice(0, 1))
  end

  terminate do |_|
    Timer.sleep(500)
    Sim.note("desk", "terminated")
  end
end

fn desk() -> Name<Desk> = Name.of("desk")

supervisor Strict do
  max_restarts: 0
  child desk do
    start: fn -> Singleton.start(desk(), fn -> Desk.start() end) end
  end
end

actor faulty() do
  receive do
    n -> println("${n + 1}")
    after 10 -> panic("a bug")
  end
end

supervisor Faulty do
  child faulty do
    start: fn -> Singleton.start(Name.of("faulty"), fn -> spawn(faulty) end) end
  end
end

supervisor Singletons do
  strategy: simple_one_for_one
  max_restarts: 0
  child singleton do
    restart: permanent
  end
end

fn supervise(name, start) do
  Supervisor.start_child(spawn(Singletons), fn -> Singleton.start(name, start) end)
end

let without_store = %{
  "MESH_NET_TICKTIME_MS" => "4000",
  "MESH_LEASE_MS" => "5000",
  "MESH_JOIN_TIMEOUT_MS" => "1000"
}

fn with_store() = without_store.put("MESH_STORE", "sqlite:${Sim.shared("store.db")}")

fn start(machine :: String, env :: Map<String, String>) do
  Sim.start(machine, env, fn ->
    Node.start_from_env().unwrap()
    Process.register("top", spawn(Strict))
    Sim.note("up", "")
  end)
  Sim.eventually("${machine} starts", 20000, fn -> Sim.notes("up").has_key(machine) end)
end

# Starts the singleton on "a", and lets the other machines stand by.
fn start_cluster(others :: List<String>, env :: Map<String, String>) do
  start("a", env)
  assert_eq(host("a"), "a")
  for machine in others do
    start(machine, env)
    assert_eq(host(machine), "a")
  end
  ()
end

fn host(machine :: String) = on(machine, fn -> Desk.host(Singleton.get(desk())) end)

fn running(name :: String) -> List<String> do
  Sim.notes("up").keys().filter(fn m -> on(m, fn -> Process.alive(Process.whereis(name)) end) end)
end

fn history() = Sim.history("desk").map(fn ((_, text)) -> text end)

fn await_events(count :: Int, ms :: Int) do
  Sim.eventually("${count} events", ms, fn -> history().length() >= count end)
end

# Checks that all nodes reach the only instance and have their supervisor. Returns its machine.
fn settled() -> String do
  let machines = Sim.notes("up").keys()
  let first = host(machines[0])
  assert(machines.all(fn machine -> host(machine) == first end))
  assert_eq((running("desk"), running("top")), ([first], machines))
  first
end

fn in_both_modes(scenario :: Fun(Map<String, String>) -> ()) do
  Sim.run(fn -> scenario(without_store) end)
  Sim.run(fn -> scenario(with_store()) end)
end

test("it moves after a graceful stop and a crash, without a restart") do
  in_both_modes(fn env ->
    start_cluster(["b", "c", "d"], env)
    Sim.stop("a")
    await_events(3, 2000)
    Sim.crash(settled())
    await_events(4, 15000)
    settled()
    assert_eq(history(), ["init", "terminated", "init", "init"])
  end)
end

test("a reset of the connections starts no second instance") do
  Sim.run(fn ->
    start_cluster(["b", "c"], without_store)
    for machine in ["c", "a"] do
      Sim.reset(machine)
      Timer.sleep(5000)
    end
    assert_eq((settled(), history()), ("a", ["init"]))
  end)
end

test("a program hands over at Node.stop, and stands by until it is a node again") do
  in_both_modes(fn env ->
    start_cluster(["b", "c"], env)
    for machine in ["c", "a"] do
      on(machine, fn ->
        # A program without work would exit with its node.
        spawn(fn -> Timer.sleep(600000) end)
        Node.stop()
      end)
    end
    Timer.sleep(3000)
    assert_eq((history(), running("desk")), (["init", "terminated", "init"], ["b"]))
    on("c", fn -> Node.start_from_env().is_ok() end)
    Sim.stop("b")
    assert_eq(host("c"), "c")
  end)
end

service Slow do
  fn init() = 0

  terminate do |_|
    Timer.sleep(4000)
  end
end

supervisor SlowToStop do
  child slow do
    start: fn -> Slow.start() end
  end
end

test("a leaving node does not take over") do
  in_both_modes(fn env ->
    start_cluster(["b"], env)
    on("b", fn -> Process.alive(spawn(SlowToStop)) end)
    spawn(fn -> Sim.stop("a") end)
    Sim.stop("b")
    assert_eq(history(), ["init", "terminated"])
  end)
end

test("without a store, each side runs an instance until the partition heals") do
  Sim.run(fn ->
    start_cluster(["b", "c"], without_store)
    Sim.partition(["a"])
    await_events(2, 10000)
    Timer.sleep(2000)
    assert_eq(running("desk").sort(), ["a", host("c")])
    Sim.heal()
    await_events(3, 30000)
    Timer.sleep(10000)
    assert_eq((settled(), history()), ("a", ["init", "init", "terminated"]))
  end)
end

test("of two nodes that start before they connect, the newer one stands by") do
  Sim.run(fn ->
    for machine in ["b", "a"] do
      start(machine, without_store.put("MESH_DISCOVERY_SEED", "seed-${machine}"))
      assert_eq(host(machine), machine)
      Timer.sleep(2000)
    end
    on("a", fn -> Node.connect(node("b")) end)
    Timer.sleep(2000)
    assert_eq(settled(), "b")
    Sim.stop("b")
    assert_eq(settled(), "a")
  end)
end

test("with a store, a partition or an outage never causes two instances") do
  Sim.run(fn ->
    start_cluster(["b", "c"], with_store())
    Sim.partition(["a"])
    Sim.outage(["a"])
    Sim.eventually("the instance is killed", 5000, fn -> running("desk").is_empty() end)
    assert_eq(history(), ["init"])
    await_events(2, 15000)
    Sim.heal()
    assert(settled() != "a")
    assert_eq(history(), ["init", "init"])
  end)
end

supervisor Office do
  child desk do
    start: fn -> Desk.start() end
  end
end

test("the loss of the lease kills the whole tree of an instance") do
  Sim.run(fn ->
    Sim.start("a", with_store(), fn ->
      Node.start_from_env().unwrap()
      supervise(Name.of("office"), fn -> spawn(Office) end)
      Sim.note("up", "")
    end)
    await_events(1, 5000)
    Sim.outage(["a"])
    Sim.eventually("the child is killed", 5000, fn -> running("desk").is_empty() end)
  end)
end

test("one instance remains after a pause") do
  in_both_modes(fn env ->
    start_cluster(["b", "c"], env)
    Sim.pause("a")
    await_events(2, 20000)
    Sim.resume("a")
    Timer.sleep(5000)
    settled()
    ()
  end)
end

test("nodes with and without a store run one instance") do
  Sim.run(fn ->
    start_cluster([], without_store)
    start("b", with_store())
    start("c", with_store().put("MESH_STORE", "sqlite:own.db"))
    Timer.sleep(3000)
    assert_eq((settled(), history()), ("a", ["init"]))
  end)
end

test("a crash loop reaches the restart limit") do
  in_both_modes(fn env ->
    Sim.allow_panic("a bug")
    start_cluster(["b", "c"], env)
    for machine in ["a", "b", "c"] do
      on(machine, fn -> Process.register("faulty", spawn(Faulty)) end)
    end
    Sim.eventually("all supervisors give up", 20000, fn -> running("faulty").is_empty() end)
  end)
end

test("with a store, an isolated node hands over to the majority") do
  Sim.run(fn ->
    start_cluster(["b", "c"], with_store())
    Sim.partition(["a"])
    await_events(3, 20000)
    Sim.heal()
    assert(settled() != "a")
    assert_eq(history(), ["init", "terminated", "init"])
  end)
end

test("a slow start keeps out a singleton with the same text and another type") do
  in_both_modes(fn env ->
    Sim.allow_panic("was not found")
    Sim.start("a", env, fn ->
      Node.start_from_env().unwrap()
      supervise(Name.of("desk"), fn ->
        Timer.sleep(12000)
        Slow.start()
      end)
    end)
    Timer.sleep(3000)
    start("b", env)
    let outcome = Sim.on("b", fn -> Desk.host(Singleton.get(desk())) end)
    assert("${outcome}".contains("a@a:4370 is still starting it, or its type there is not"))
    Sim.stop("a")
    assert_eq(host("b"), "b")
  end)
end
