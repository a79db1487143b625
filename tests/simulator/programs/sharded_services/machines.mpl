# The machines of these tests. Hosts run the keys, and `web` only calls them.

pub fn host(name :: String) = Sim.start(name, %{"MESH_NODE_ROLES" => "host"}, Node.start_from_env)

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

pub fn notes(name :: String) = Sim.history(name).map(fn ((_, text)) -> text end)

pub fn await_notes(name :: String, expected :: List<String>) do
  Sim.eventually("${expected.length()} notes for ${name}", 20000, fn ->
    notes(name).length() >= expected.length()
  end)
  Test.assert_eq(notes(name), expected)
end

actor idler() do
  receive do
    :stop -> ()
  end
end
