# Two-node workloads. The first argument is this node's role. The `client` takes the measurements.
actor echo() do
  receive do
    (from, n, _) -> send(from, n)
  end
  echo()
end

actor pinger(peer :: Pid, left :: Int, boss :: Pid) do
  send(peer, (self(), left, "order:42"))
  receive do
    n -> if n == 1 do
      send(boss, :done)
    else
      pinger(peer, n - 1, boss)
    end
  end
end

actor sink(left :: Int, boss :: Pid) do
  receive do
    _ -> if left == 1 do
      send(boss, :done)
    else
      sink(left - 1, boss)
    end
  end
end

actor tuples(peer :: Pid, left :: Int) do
  if left > 0 do
    send(peer, (left, 12345, "order:42"))
    tuples(peer, left - 1)
  end
end

actor strings(peer :: Pid, text :: String, left :: Int) do
  if left > 0 do
    send(peer, text)
    strings(peer, text, left - 1)
  end
end

service Counter do
  fn init() = 0

  call Add(n :: Int) :: Int do |total|
    (total + n, total + n)
  end
end

fn start_counter() -> Pid = Counter.start()

fn twice(n :: Int) -> Int = 2 * n

actor service_caller(counter :: Pid, count :: Int, boss :: Pid) do
  for _ in 0..count do
    Counter.add(counter, 1)
  end
  send(boss, :done)
end

actor function_caller(peer :: String, count :: Int, boss :: Pid) do
  for n in 0..count do
    Node.call(peer, twice, n).unwrap()
  end
  send(boss, :done)
end

# Divides `count` calls among `callers` processes, each of which `start` spawns.
fn calls(callers :: Int, count :: Int, boss :: Pid, start) -> Float do
  let now = Probe.clock()
  let collector = spawn(sink, callers, boss)
  for n in 0..callers do
    start((count + n) / callers, collector)
  end
  now
end

fn service_calls(peer :: String, callers :: Int, boss :: Pid, count :: Int) -> Float do
  let counter = Node.call(peer, start_counter).unwrap()
  calls(callers, count, boss, fn each, done -> spawn(service_caller, counter, each, done) end)
end

fn function_calls(peer :: String, callers :: Int, boss :: Pid, count :: Int) -> Float do
  calls(callers, count, boss, fn each, done -> spawn(function_caller, peer, each, done) end)
end

fn register(pid :: Pid, left :: Int) do
  if left > 0 do
    Global.register("service ${left}", pid)
    register(pid, left - 1)
  end
end

fn await_members(count :: Int) do
  if List.length(Node.list()) < count do
    Timer.sleep(1)
    await_members(count)
  end
end

# Starts a workload and returns its start time. `boss` receives a message when it finishes.
fn begin(workload :: String, peer :: String, boss :: Pid, count :: Int) -> Float do
  case workload do
    "round-trip" -> round_trips(Node.spawn(peer, echo), boss, count)
    "tuples" -> send_tuples(Node.spawn(peer, sink, count, boss), count)
    "strings" -> send_strings(Node.spawn(peer, sink, count, boss), "order:42", count)
    "large" -> send_strings(Node.spawn(peer, sink, count, boss), Probe.text(1048576), count)
    "service-1" -> service_calls(peer, 1, boss, count)
    "service-256" -> service_calls(peer, 256, boss, count)
    "function-1" -> function_calls(peer, 1, boss, count)
    "function-256" -> function_calls(peer, 256, boss, count)
    _ -> registrations(boss, count)
  end
end

fn round_trips(peer :: Pid, boss :: Pid, count :: Int) -> Float do
  let now = Probe.clock()
  spawn(pinger, peer, count, boss)
  now
end

fn send_tuples(peer :: Pid, count :: Int) -> Float do
  let now = Probe.clock()
  spawn(tuples, peer, count)
  now
end

fn send_strings(peer :: Pid, text :: String, count :: Int) -> Float do
  let now = Probe.clock()
  spawn(strings, peer, text, count)
  now
end

fn registrations(boss :: Pid, count :: Int) -> Float do
  let now = Probe.clock()
  register(boss, count)
  send(boss, :done)
  now
end

actor client(workload :: String, peer :: String, count :: Int) do
  let began = begin(workload, peer, self(), count)
  receive do
    _ -> Probe.record(count, Probe.clock() - began)
  end
  Node.stop()
end

fn must(code :: Int) do
  if code != 0 do
    panic("it does not start, or does not connect")
  end
end

fn join(seed :: String, others :: Int) do
  let begin = Probe.clock()
  must(Node.connect(seed))
  await_members(others)
  Probe.record(1, Probe.clock() - begin)
end

fn main() do
  case Env.args() do
    ["server", name, cookie] -> println("ready ${Node.start(name, cookie)} ${Node.self()}")
    ["member", name, cookie, seed] -> do
      Node.start(name, cookie)
      println("ready ${Node.connect(seed)} ${Node.self()}")
    end
    ["join", name, cookie, seed] -> do
      must(Node.start(name, cookie))
      join(seed, Probe.size())
      println("stopped ${Node.stop()}")
    end
    ["client", name, cookie, server, workload] -> do
      must(Node.start(name, cookie))
      must(Node.connect(server))
      println("measures ${spawn(client, workload, server, Probe.size())}")
    end
    _ -> println("what?")
  end
end
