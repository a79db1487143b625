# Upgrades and rollbacks that add, remove and change a view, and the queries during them.

@python("probes.economize", :here) fn economize()
@python("probes.use_build", :here) fn use_build(build :: String)

let nodes = ["a", "b"]

# These keys are written once, so their rows depend on the fill.
let resting_keys = (100..110).to_list()

# The errors of an incomplete view, a build without the view, a paused machine and an outage.
let expected_errors = [
  "the view tally is incomplete",
  "no such table: tally",
  "this build has no view tally",
  "it was not admitted in time",
  "did not finish within",
  "the connection to the database was lost"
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

fn is_expected(error :: String) = expected_errors.any(fn part -> error.contains(part) end)

# Asserts that a query fails, or sees `count` for `key` and all resting keys in one version.
fn check_query(key :: Int, count :: Int) do
  case query() do
    Ok(rows) -> do
      let sign = rows[resting_keys[0]]
      assert(resting_keys.all(fn resting -> rows[resting] == sign end))
      assert(rows.values().all(fn value -> value * sign > 0 end))
      assert_eq(rows.get_or(key, 0), sign * visible(count))
      Sim.note("query", "${sign}")
    end
    Err(text) when is_expected(text) -> Sim.note("query", "failed")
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
end

fn load() do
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

fn upgrade() do
  for name in nodes do
    start(name, "no view", 200, load)
  end
  write_resting_keys()
  deploy("a", "first")
  deploy("b", "first")
  wait_for_query("1")
  deploy("a", "no view")
  deploy("a", "first")
  deploy("b", "negated")
  deploy("a", "negated")
  wait_for_query("-1")
  File.write(Sim.shared("calm"), "").unwrap()
  Sim.eventually("the load stops", 30000, fn -> Sim.notes("load").size() == 2 end)
  Sim.eventually("the view is complete", 30000, fn -> on("b", query).is_ok() end)
  assert_eq(on("b", query), Ok(on("a", expected_rows)))
end

test("every row equals the view of its state") do
  Sim.run(1, upgrade)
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
