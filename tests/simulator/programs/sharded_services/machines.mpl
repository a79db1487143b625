# The machines of these tests. Hosts run the keys, and `web` only calls them.

pub fn host_settings() = %{"MESH_NODE_ROLES" => "host", "MESH_ADMIN" => "0.0.0.0:9464"}

pub fn host(name :: String) = Sim.start(name, host_settings(), Node.start_from_env)

pub fn start(hosts :: List<String>) do
  for name in hosts do
    host(name)
  end
  Sim.start("web", Node.start_from_env)
  Timer.sleep(1000)
end

pub fn on_web(function) = Sim.on("web", function).unwrap()

pub fn replace(old :: String, new :: String) do
  host(new)
  Timer.sleep(500)
  Sim.stop(old)
end

# Start a call on `web`, and return the job that waits for its outcome.
pub fn begin(function) do
  let job = Job.async(fn -> on_web(fn -> Service.attempt(function) end) end)
  Timer.sleep(50)
  job
end

pub fn outcome(job) = Job.await(job).unwrap()

# Return the virtual milliseconds that `function` takes.
pub fn duration(function) -> Int do
  let started = Timer.now_ms()
  function()
  Timer.now_ms() - started
end

pub fn notes(name :: String) = Sim.history(name).map(fn ((_, text)) -> text end)

pub fn await_notes(name :: String, expected :: List<String>) do
  Sim.eventually("${expected.length()} notes for ${name}", 20000, fn ->
    notes(name).length() >= expected.length()
  end)
  Test.assert_eq(notes(name), expected)
end

# Return the body of a route of a host's admin port, or "" if the port is closed.
pub fn admin(name :: String, route :: String) -> String do
  case Http.send(Http.build(:get, "http://${name}:9464/${route}")) do
    Ok(response) -> response.body
    Err(_) -> ""
  end
end

pub fn is_ready(name :: String) = admin(name, "readyz").contains("\"ready\"")

# Return the sum of the samples whose lines start with `prefix`.
pub fn metric(name :: String, prefix :: String) -> Float do
  let lines = admin(name, "metrics").split("\n").filter(fn line -> line.starts_with(prefix) end)
  lines.map(fn line -> line.split(" ").reverse().head().to_float().unwrap() end).sum()
end

# Make a note with the key "down" and the exit reason when `pid` exits.
actor observer(pid :: Pid) do
  Process.monitor(pid)
  receive do
    (:down, _, _, reason) -> Sim.note("down", reason)
  end
end

actor idler() do
  receive do
    :stop -> ()
  end
end

# Start an `observer` of a key on `web`.
pub fn observe(key :: Pid) = on_web(fn ->
  spawn(observer, key)
  Timer.sleep(10)
end)
