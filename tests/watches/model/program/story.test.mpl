# The faults of a run. A graceful phase with deployments comes first, and `Sim.chaos` follows it.
import Boards
from Boards import note, pick

@python("tests.watches.model.probes.set_busy", :here) fn set_busy(is_busy :: Bool)

@python("tests.watches.model.probes.is_busy", :here) fn is_busy() -> Bool

@python("tests.watches.model.probes.reject_commits", :here) fn reject_commits(rate :: Float)

@python("tests.watches.model.probes.is_settled", :here)
fn is_settled(events :: List<(String, String)>) -> Bool

@python("tests.watches.model.probes.trim_trace", :here) fn trim_trace()

struct Settings do
  attribute :: String
  removed :: String
  has_full_traces :: Bool
end deriving(Json)

let lease_ms = 600

let chaos_ms = 1200

let stories = [
  ["graceful"],
  ["graceful"],
  ["graceful", "chaos"],
  ["chaos"],
  ["chaos"],
  ["chaos"],
  ["mismatch"]
]

let founders = ["a", "b", "c"]

fn live() = Sim.notes("up").keys()

fn on_any_node(function :: () -> ()) do
  for name in Random.shuffle(live()).take(1) do
    let _ = Sim.on(name, function)
    ()
  end
end

fn await_members(count :: Int, attempts :: Int) do
  let is_connected = fn name -> Sim.on(name, fn -> Node.list().length() end) == Ok(count - 1) end
  if not (live().length() == count and live().all(is_connected)) do
    if attempts == 0 do
      panic("the nodes do not connect")
    end
    Timer.sleep(50)
    await_members(count, attempts - 1)
  end
end

fn deploy(name :: String, build :: String) do
  note("stop ${name}")
  note("build ${build}")
  Sim.deploy(name, Sim.build(build))
end

# Joins, stops and deployments, one at a time. Returns the number of nodes afterwards.
fn change_gracefully(env :: Map<String, String>) -> Int do
  let steps = pick([
    ["second a", "second b", "second c"],
    ["first a"],
    ["join d", "stop a"],
    ["join d"],
    ["second c", "first c"],
    ["stop b"]
  ])
  steps.reduce(3, fn count, step ->
    let name = step.split(" ")[1]
    Timer.sleep(Random.int(20..200))
    let next = case step.split(" ")[0] do
      "join" ->
        note("build .second")
        Sim.start(name, env, Sim.build(".second"))
        count + 1
      "stop" ->
        note("stop ${name}")
        Sim.stop(name)
        count - 1
      "first" ->
        deploy(name, ".")
        count
      _ ->
        deploy(name, ".second")
        count
    end
    await_members(next, 400)
    Timer.sleep(Random.int(50..lease_ms / 2))
    next
  end)
end

# One node runs a build with other watches for a while.
fn try_third_build(count :: Int) do
  let name = pick(live())
  deploy(name, ".third")
  await_members(count, 400)
  Timer.sleep(Random.int(lease_ms / 2..lease_ms))
  deploy(name, pick([".", ".second"]))
  await_members(count, 400)
  # A mirror that has moved to that build has lost its subscription.
  Sim.on(name, Boards.stop_mirrors).unwrap().unwrap()
end

# An owner rolls a write back after a lease of rejections, so the test adds one at the start.
fn reject_for_a_while() do
  Timer.sleep(Random.int(0..chaos_ms / 4))
  reject_commits(pick([0.0, 0.5, 1.0, 1.0]))
  let _ = Job.async(fn -> on_any_node(fn -> Boards.write(pick(Boards.keys()), "put") end) end)
  Timer.sleep(pick([100, lease_ms * 3 / 2, lease_ms * 3 / 2]))
  reject_commits(0.0)
end

fn inject_faults() do
  note("chaos")
  let rejecter = Job.async(reject_for_a_while)
  let kinds = [:crash, :stop, :pause, :partition, :cut, :reset, :outage, :delay]
  Sim.chaos(chaos_ms, kinds)
  Job.await(rejecter).unwrap()
end

actor roamer() do
  let key = pick(Boards.keys())
  while is_busy() do
    on_any_node(fn -> Boards.visit(key) end)
    Timer.sleep(pick([1, 500]))
  end
end

# The last write may be the one that a fault hits, so the clients often stop before the faults do.
actor curfew(ms :: Int) do
  Timer.sleep(ms)
  set_busy(false)
end

fn is_audited() = Sim.on(pick(live()), Boards.audit) == Ok(true)

# Audits until nothing is missing, and returns whether that happened. The model judges the last one.
fn settle(delay :: Int) -> Bool do
  Timer.sleep(delay)
  (is_audited() and is_settled(Sim.history("event"))) or (delay < 6000 and settle(2 * delay))
end

test("story") do
  Sim.run(fn ->
    # The first use of a build would repeat the earlier seeds.
    let _ = [Sim.build(".second"), Sim.build(".third")]
    let text = File.read("${Env.folder()}/settings.json").unwrap()
    let settings = Settings.from_json(text).unwrap()
    let env = %{
      "ATTRIBUTE" => settings.attribute,
      "REMOVED_SAFEGUARD" => settings.removed,
      "PACE_MS" => pick(["300", "600"]),
      "MESH_LEASE_MS" => "${lease_ms}",
      "MESH_NET_TICKTIME_MS" => pick(["${lease_ms}", "${lease_ms}", "60000"]),
      "MESH_ENTITIES_MAX" => pick(["1", "100", "100"])
    }
    for name in founders do
      Sim.start(name, env, Boards.boot)
    end
    await_members(3, 400)
    set_busy(true)
    Sim.note("go", "")
    Sim.on("a", Boards.start_mirrors).unwrap()
    let phases = pick(stories)
    if not phases.contains("mismatch") do
      # `Sim.on` cannot run its function in the third build.
      spawn(roamer)
      ()
    end
    let count = if phases.contains("graceful") do
      change_gracefully(env)
    else
      Timer.sleep(lease_ms / 2)
      3
    end
    if phases.contains("mismatch") do
      try_third_build(count)
    end
    if phases.contains("chaos") do
      spawn(curfew, Random.int(chaos_ms / 3..chaos_ms * 3 / 2))
      inject_faults()
    end
    set_busy(false)
    await_members(count, 400)
    if settle(100) do
      # Each change of the presence wakes the polls, which could hide a missing wake-up.
      on_any_node(fn -> Boards.write(pick(Boards.keys()), "put") end)
      let _ = settle(50)
    end
    # The machines would otherwise run on for 10 seconds.
    for name in live() do
      Sim.crash(name)
    end
    if not settings.has_full_traces do
      trim_trace()
    end
  end)
end
