# An entity, a run and a lease under one fault at a time. `docs/guarantees.md` cites these tests.
#
# Each test starts two nodes. One of them runs the second of three steps, and one holds the lease.

let lease_ms = 1000

let step_ms = 2000

let day = 86400000

let nodes = ["a", "b"]

@entity service Log do
  fn init(_key :: String) -> List<String> = []

  call Add(item :: String) :: Int do |items|
    (items.append(item), items.length() + 1)
  end

  cast Note(item :: String) do |items|
    items.append(item)
  end

  call Items() :: List<String> do |items|
    (items, items)
  end
end

@step fn work(name :: String, ms :: Int) do
  Sim.note("step", name)
  Sim.note("key", Workflow.idempotency_key())
  Timer.sleep(ms)
  Sim.note("finished", name)
end

@workflow fn job() -> String do
  work("first", 0)
  Log.add("job", "before")
  work("second", step_ms)
  Log.add("job", "after")
  work("third", 0)
  "done"
end

actor contender() do
  let outcome = Lease.hold("export", fn token ->
    while true do
      Sim.note("token", "${token}")
      Timer.sleep(100)
    end
  end)
  Sim.note("outcome", "${outcome}")
  contender()
end

fn node() do
  Node.start_from_env().unwrap()
  spawn(contender)
  Timer.sleep(3600000)
end

fn on<T>(name :: String, body :: Fun() -> T) = Sim.on(name, body).unwrap()

fn notes(key :: String) = Sim.history(key).map(Tuple.second)

fn tokens() = notes("token").map(fn text -> text.to_int().unwrap() end)

fn holder() = Tuple.first(Sim.history("token").last())

fn executor() = Tuple.first(Sim.history("step").last())

fn other(name :: String) = nodes.find(fn each -> each != name end).unwrap()

fn start_cluster() do
  for name in nodes do
    Sim.start(name, %{"MESH_LEASE_MS" => "${lease_ms}"}, node)
  end
  Sim.eventually("a node holds the lease", 5000, fn -> tokens() != [] end)
  Timer.sleep(2 * lease_ms)
end

fn start_job() do
  on("a", fn -> Workflow.start("job", job) end)
  Sim.eventually("the second step begins", 1000, fn -> notes("step").contains("second") end)
  Timer.sleep(Random.int(1..200))
end

# Asserts that the run completes after `attempts` attempts of its second step, all with one key.
fn check_job(name :: String, attempts :: Int) do
  assert_eq(on(name, fn -> Workflow.await(Workflow.handle("job", job), 30000) end), Ok("done"))
  assert_eq(
    notes("step"),
    ["first"] ++ (0..attempts).to_list().map(fn _ -> "second" end) ++ ["third"]
  )
  assert_eq(notes("key").dedup().length(), 3)
  assert_eq(on(name, fn -> Log.items("job") end), ["before", "after"])
end

# Waits for a greater token. Returns the milliseconds for which it has waited.
fn await_successor(token :: Int) -> Int do
  let began = Timer.now_ms()
  Sim.eventually("the lease moves", 10 * lease_ms, fn -> tokens().last() > token end)
  Timer.now_ms() - began
end

# Asserts that no holder has worked after its successor began, and that no token had two holders.
fn check_exclusive() do
  assert_eq(tokens(), tokens().sort())
  assert_eq(Sim.history("token").dedup().length(), tokens().dedup().length())
end

fn check_undisturbed_holder(token :: Int) do
  let count = tokens().length()
  Timer.sleep(500)
  assert(tokens().length() > count)
  assert_eq((tokens().last(), notes("outcome")), (token, []))
end

# Replaces the contents of tables in one transaction. `statements` receives each table's name.
fn on_tables(statements :: Fun(String) -> List<String>) do
  let db = Sqlite.open(Sim.shared("store.db")).unwrap()
  Sqlite.execute(db, "BEGIN IMMEDIATE", []).unwrap()
  let sql = "SELECT name FROM sqlite_master WHERE type = 'table' AND name GLOB '_mesh_store*'"
  for row in Sqlite.query(db, sql, []).unwrap() do
    for statement in statements(row.get("name")) do
      Sqlite.execute(db, statement, []).unwrap()
    end
  end
  Sqlite.execute(db, "COMMIT", []).unwrap()
end

fn back_up() = on_tables(fn table -> ["CREATE TABLE copy${table} AS SELECT * FROM ${table}"] end)

fn restore() = on_tables(fn table ->
  ["DELETE FROM ${table}", "INSERT INTO ${table} SELECT * FROM copy${table}"]
end)

test("a crash repeats only the running step") do
  Sim.run(1, fn ->
    start_cluster()
    start_job()
    let victim = executor()
    Sim.crash(victim)
    check_job(other(victim), 2)
  end)
end

test("a crash passes the lease on after a lease time") do
  Sim.run(1, fn ->
    start_cluster()
    Sim.crash(holder())
    assert(await_successor(tokens().last()) >= lease_ms)
    check_exclusive()
  end)
end

test("a graceful stop finishes the running step") do
  Sim.run(1, fn ->
    start_cluster()
    start_job()
    let victim = executor()
    Sim.stop(victim)
    check_job(other(victim), 1)
  end)
end

test("a graceful stop passes the lease on at once") do
  Sim.run(1, fn ->
    start_cluster()
    let (token, began) = (tokens().last(), Timer.now_ms())
    Sim.stop(holder())
    await_successor(token)
    assert(Timer.now_ms() - began < lease_ms)
    check_exclusive()
  end)
end

test("the step of a paused node is repeated, and its run continues only once") do
  Sim.run(1, fn ->
    start_cluster()
    start_job()
    let victim = executor()
    Sim.pause(victim)
    Sim.eventually("another attempt", 10 * lease_ms, fn -> executor() != victim end)
    Sim.resume(victim)
    check_job(other(victim), 2)
  end)
end

@python("meshrt.process.scheduling.gc_pacer.pacer.announce", :here)
fn announce_pause(seconds :: Float) -> Bool

test("a node that has announced a full garbage collection is not evicted") do
  Sim.run(1, fn ->
    start_cluster()
    let (victim, token) = (holder(), tokens().last())
    assert(on(victim, fn -> announce_pause(4.0) end))
    Timer.sleep(250)
    Sim.pause(victim)
    Timer.sleep(4 * lease_ms)
    assert_eq(tokens().last(), token)
    Sim.resume(victim)
    await_successor(token)
    check_exclusive()
  end)
end

test("a partition between nodes repeats no step and moves no lease") do
  Sim.run(1, fn ->
    start_cluster()
    start_job()
    let token = tokens().last()
    Sim.partition(["a"])
    Sim.reset("a", "b")
    Timer.sleep(5 * lease_ms)
    Sim.heal()
    check_job("a", 1)
    check_undisturbed_holder(token)
  end)
end

test("a holder that loses the store stops before its successor starts") do
  Sim.run(1, fn ->
    start_cluster()
    let victim = holder()
    Sim.outage([victim])
    await_successor(tokens().last())
    assert_eq(Sim.history("outcome"), [(victim, "Err(lost)")])
    Sim.heal()
    Timer.sleep(2 * lease_ms)
    check_exclusive()
  end)
end

test("an outage fails calls, and stops holders but not steps until the store is back") do
  Sim.run(1, fn ->
    start_cluster()
    start_job()
    Sim.outage(nodes)
    Timer.sleep(lease_ms)
    let before = tokens()
    for name in nodes do
      assert(
        on(name, fn -> Service.attempt(fn -> Log.items("job", timeout: 2000) end) end).is_err()
      )
    end
    assert_eq((tokens(), notes("outcome")), (before, ["Err(lost)"]))
    Sim.heal()
    check_job("a", 1)
    await_successor(before.last())
    check_exclusive()
  end)
end

test("a store that goes back in time loses calls, and repeats steps and tokens") do
  Sim.run(1, fn ->
    start_cluster()
    start_job()
    back_up()
    check_job("a", 1)
    assert_eq(on("a", fn -> Log.add("lost", "x", id: "x") end), 1)
    let (victim, token) = (holder(), tokens().last())
    Sim.stop(victim)
    await_successor(token)
    let greatest = tokens().last()
    # One node keeps running, as it does when an asynchronous replica is promoted.
    restore()
    Sim.eventually("the run is repeated", 30000, fn -> notes("step").length() == 5 end)
    assert_eq(notes("step").drop(3), ["second", "third"])
    assert_eq(notes("key").drop(3), notes("key").drop(1).take(2))
    assert_eq(on(other(victim), fn -> Log.items("job") end), ["before", "after"])
    assert_eq(on(other(victim), fn -> Log.items("lost") end), [])
    assert_eq(on(other(victim), fn -> Log.add("lost", "y", id: "x") end), 1)
    # The holder was fenced, and the next one has the same token.
    assert_eq(notes("outcome").last(), "Err(lost)")
    let count = tokens().length()
    Sim.eventually("a node holds the lease", 5000, fn -> tokens().length() > count end)
    assert_eq(tokens().last(), greatest)
  end)
end

test("clock jumps repeat no step and move no lease") do
  Sim.run(1, fn ->
    start_cluster()
    start_job()
    let token = tokens().last()
    for ms in [day, -2 * day] do
      Sim.skew("a", ms)
      Sim.skew("b", -ms)
      Timer.sleep(step_ms / 4)
    end
    check_job("a", 1)
    check_undisturbed_holder(token)
  end)
end

test("stored timers follow the wall clock") do
  Sim.run(1, fn ->
    start_cluster()
    on("a", fn -> Log.note("timer", "early", after: day) end)
    for name in nodes do
      Sim.skew(name, day)
    end
    Timer.sleep(1000)
    on("a", fn -> Log.note("timer", "late", after: 500) end)
    for name in nodes do
      Sim.skew(name, -day)
    end
    Timer.sleep(2000)
    assert_eq(on("a", fn -> Log.items("timer") end), ["early"])
    Entity.advance(day)
    assert_eq(on("a", fn -> Log.items("timer") end), ["early", "late"])
  end)
end

test("a restart of all nodes resumes runs, and continues the tokens") do
  Sim.run(1, fn ->
    start_cluster()
    start_job()
    let token = tokens().last()
    for name in nodes do
      Sim.crash(name)
    end
    for name in nodes do
      Sim.restart(name)
    end
    await_successor(token)
    check_job("a", 2)
    check_exclusive()
  end)
end
