# Helpers for the tests of the cluster runtime on simulated machines.

# Returns the name of the node on a machine.
pub fn node(machine :: String) -> String = "${machine}@${machine}:4370"

# Runs `f` on a machine and returns its result.
pub fn on(machine :: String, f) = Sim.on(machine, f).unwrap()

# Starts a machine with a node that has no discovery and records its peers.
pub fn start(machine :: String, env :: Map<String, String>) do
  start_as(machine, node(machine), env)
end

pub fn start_as(machine :: String, name :: String, env :: Map<String, String>) do
  # With the default lease, the commits of idle entities would dominate the cost of long scenarios.
  let lease = if Env.get("ENTITIES", "") == "" do
    "5000"
  else
    "60000"
  end
  Sim.start(machine, %{"MESH_DISCOVERY_SEED" => "", "MESH_LEASE_MS" => lease}.merge(env), fn ->
    Node.start(name, "a cookie for tests")
    Process.register("agent", spawn(agent))
    Sim.note("node", Node.self())
  end)
  await_start(machine)
end

pub fn await_start(machine :: String) do
  Sim.eventually("${machine} starts", 5000, fn -> Sim.notes("node").has_key(machine) end)
end

# Records the events that it receives.
actor agent() do
  Process.trap_exit(true)
  receive do
    (:watch, name) -> do
      Node.monitor(name)
      ()
    end
    (:nodedown, name) -> Sim.note("event", "nodedown ${name}")
    (:nodeup, name) -> Sim.note("event", "nodeup ${name}")
    (:global_conflict, name) -> Sim.note("event", "conflict ${name}")
  end
  agent()
end

pub fn connect(machine :: String, other :: String) -> Int do
  on(machine, fn -> Node.connect(node(other)) end)
end

pub fn peers(machine :: String) -> List<String> = on(machine, fn -> Node.list() end)

# Has the agent of `machine` monitor the node on `other`.
pub fn watch(machine :: String, other :: String) do
  on(machine, fn -> send(Process.whereis("agent"), (:watch, node(other))) end)
end

# Returns the events that the agent of a machine has recorded, in order.
pub fn events(machine :: String) -> List<String> do
  for (source, text) in Sim.history("event") when source == machine do
    text
  end
end

pub fn await_event(machine :: String, text :: String, ms :: Int) do
  Sim.eventually("${machine} records ${text}", ms, fn -> events(machine).contains(text) end)
end

# Registers the agent of a machine under a global name, and returns the status code.
pub fn register(machine :: String, name :: String) -> Int do
  on(machine, fn -> Global.register(name, Process.whereis("agent")) end)
end

# Returns the machine whose process has a global name, as `machine` sees it, or "" if it is free.
pub fn owner(machine :: String, name :: String) -> String do
  let pid = on(machine, fn -> "${Global.whereis(name)}" end)
  if pid == "<0.0>" do
    ""
  else if pid.starts_with("<0.") do
    machine
  else
    pid.slice(1, 2)
  end
end
