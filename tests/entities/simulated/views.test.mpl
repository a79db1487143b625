# Upgrades and rollbacks that add, remove and change a view, and the queries during them.

@python("probes.economize", :here) fn economize()
@python("probes.use_build", :here) fn use_build(build :: String)

let nodes = ["a", "b"]

# These keys are written once, so their rows depend on the fill.
let resting_keys = (100..110).to_list()

# The errors of a paused machine and of an outage.
let fault_errors = [
  "it was not admitted in time",
  "did not finish within",
  "the connection to the database was lost"
]

# The errors that a build without the view causes.
let view_errors = [
  "the view tally is incomplete",
  "no such table: tally",
  "this build has no view tally"
]

struct Tally do
  count :: Int
end deriving(Row)

@entity service Counter do
  fn init(_key :: Int) = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end

  call Remove() :: Int do |count|
    Service.delete()
    (count, 0)
  end

  call Count() :: Int do |count|
    (count, count)
  end

  fn view(count) = if count % 3 == 0 do
    None
  else
    Some(Tally { count })
  end
end

fn retried<T>(body :: Fun() -> T) -> T do
  case Service.attempt(body) do
    Ok(value) -> value
    Err(Timeout) | Err(NoProcess) -> retried(body)
    Err(error) -> panic("a call failed: ${error}")
  end
end

fn query() -> Map<Int, Int> ! String do
  let rows = Pool.query(Entity.database(), "SELECT key, count FROM tally ORDER BY key", [])?
  Ok(Map.from_list(for row in rows do
    (row["key"].to_int().unwrap(), Tally.from_row(row)?.count)
  end))
end

# Returns the count that the row of an entity should have, or 0 if it should have no row.
fn visible(count :: Int) = if count % 3 == 0 do
  0
else
  count
end

fn has_any(error :: String, parts :: List<String>) = parts.any(fn part -> error.contains(part) end)

# Asserts that a query sees the rows of either build for `key` and for all resting keys. Once all
# builds have the view, only a fault can make it fail.
fn check_query(key :: Int, count :: Int) do
  let must_answer = File.exists(Sim.shared("published"))
  case query() do
    Ok(rows) -> do
      let signs = resting_keys.map(fn resting -> rows[resting] end)
      assert(signs.all(fn sign -> sign * sign == 1 end))
      assert([visible(count), -visible(count)].contains(rows.get_or(key, 0)))
      Sim.note("query", "${signs.sum() / signs.length()}")
    end
    Err(text) when has_any(text, fault_errors) -> Sim.note("query", "failed")
    Err(text) when has_any(text, view_errors) and not must_answer -> Sim.note("query", "failed")
    Err(text) -> panic("a query failed: ${text}")
  end
end

fn change(key :: Int) do
  let write = Random.pick([Counter.add, Counter.add, Counter.add, Counter.remove]).unwrap()
  case Service.attempt(fn -> write(key) end) do
    Ok(count) -> Some(count)
    Err(Timeout) | Err(NoProcess) -> None
    Err(error) -> panic("a call failed: ${error}")
  end
end

fn new_key() = Random.int(1000..1000000000000)

# No other client writes `key`. A failed call can take effect later, so the client then drops it.
fn querying_client(key :: Int) do
  if not File.exists(Sim.shared("calm")) do
    Timer.sleep(Random.int(1..100))
    case change(key) do
      Some(count) -> do
        check_query(key, count)
        querying_client(key)
      end
      None -> querying_client(new_key())
    end
  end
end

# Its keys are written and deleted by all builds.
fn writing_client() do
  while not File.exists(Sim.shared("calm")) do
    let _ = change(Random.int(0..6))
    Timer.sleep(Random.int(1..100))
  end
end

fn boot(name :: String) do
  economize()
  use_build(File.read(Sim.shared("build-${name}")).unwrap())
  Node.start_from_env().unwrap()
end

fn set_build(name :: String, build :: String) do
  File.write(Sim.shared("build-${name}"), build).unwrap()
end

fn start(name :: String, build :: String, timeout_ms :: Int, body :: Fun() -> ()) do
  set_build(name, build)
  let env = %{"MESH_LEASE_MS" => "360", "MESH_QUERY_TIMEOUT_MS" => "${timeout_ms}"}
  Sim.start(name, env, fn ->
    boot(name)
    body()
    Timer.sleep(3600000)
  end)
end

fn on<T>(name :: String, body :: Fun() -> T) = Sim.on(name, body).unwrap()

fn write_resting_keys() do
  on("a", fn -> resting_keys.map(fn key -> retried(fn -> Counter.add(key, id: "1") end) end) end)
  File.write(Sim.shared("written"), "").unwrap()
end

fn load() do
  while not File.exists(Sim.shared("written")) do
    Timer.sleep(50)
  end
  let writer = Job.async(writing_client)
  querying_client(new_key())
  Job.await(writer).unwrap()
  Sim.note("load", "done")
end

fn deploy(name :: String, build :: String) do
  set_build(name, build)
  if Random.int(0..2) == 0 do
    Sim.stop(name)
  end
  Sim.restart(name)
  Sim.chaos(Random.int(100..600))
end

fn expected_rows() -> Map<Int, Int> do
  let keys = retried(fn -> Counter.keys(None, 1000) end)
  let counts = keys.map(fn key -> (key, -visible(retried(fn -> Counter.count(key) end))) end)
  Map.from_list(counts.filter(fn ((_, count)) -> count != 0 end))
end

fn wait_for_query(outcome :: String) do
  Sim.eventually("a query has the outcome ${outcome}", 30000, fn ->
    Sim.history("query").any(fn ((_, noted)) -> noted == outcome end)
  end)
end

fn assert_convergence() do
  File.write(Sim.shared("calm"), "").unwrap()
  Sim.eventually("the load stops", 30000, fn -> Sim.notes("load").size() == 2 end)
  let expected = on("a", expected_rows)
  Sim.eventually("the rows converge", 30000, fn -> on("b", query) == Ok(expected) end)
end

fn add_view() do
  for name in nodes do
    start(name, "no view", 200, load)
  end
  write_resting_keys()
  deploy("a", "first")
  deploy("b", "first")
  wait_for_query("1")
  deploy("a", "no view")
  deploy("a", "negated")
  deploy("b", "negated")
  assert_convergence()
end

fn change_view() do
  for name in nodes do
    start(name, "first", 200, load)
  end
  write_resting_keys()
  File.write(Sim.shared("published"), "").unwrap()
  deploy("b", "negated")
  deploy("a", "negated")
  deploy("b", "first")
  deploy("b", "negated")
  wait_for_query("-1")
  assert_convergence()
end

test("every row equals the view of its state") do
  Sim.run(1, add_view)
end

test("a changed view fails no query, and its rows converge") do
  Sim.run(1, change_view)
end

test("a query waits for an incomplete view, and fails after the timeout") do
  Sim.run(1, fn ->
    start("a", "no view", 2000, fn -> () end)
    write_resting_keys()
    start("b", "first", 2000, fn -> () end)
    let started_at = Timer.now_ms()
    assert("${on("b", query)}".contains("the view tally is incomplete"))
    assert(Timer.now_ms() - started_at >= 2000)
    let waiting = Job.async(fn -> on("b", query) end)
    Timer.sleep(Random.int(0..500))
    Sim.crash("a")
    assert_eq(Job.await(waiting), Ok(Ok(Map.from_list(resting_keys.map(fn key -> (key, 1) end)))))
  end)
end
