# Process introspection.
actor idle(partner :: Pid) do
  link(partner)
  Process.monitor(partner)
  receive do
    (:wanted, n) -> println("${n}")
  end
end

actor sleeper() do
  Timer.sleep(100000)
end

fn show(pid :: Pid, keys) do
  let info = Process.info(pid)
  println(String.join(List.map(keys, fn key -> "${key}: ${Map.get(info, key)}" end), ", "))
end

fn main() do
  let partner = spawn(sleeper)
  let pid = spawn(idle, partner)
  show(pid, ["status", "function", "line"])
  wait_for_status(partner, "waiting")
  wait_for_status(pid, "receiving")
  let untyped :: Pid = pid
  send(untyped, "not wanted")
  send(untyped, "nor this")
  Process.register("the idle one", pid)
  Process.monitor(pid)
  wait_for_status(pid, "receiving")
  show(pid, ["pid", "status", "mailbox", "links", "monitors", "watchers", "names"])
  show(pid, ["function", "file", "line"])
  show(partner, ["status", "mailbox", "links", "monitors", "watchers", "names", "function", "line"])
  show(self(), ["status", "function", "line"])
  println("${Process.list()}")
  Process.exit(pid, "kill")
  wait_for_status(partner, "ended")
  println("${Process.info(pid)} ${Process.info(partner)}")
  println("${Process.info(Process.whereis("nobody"))}")
  println("${Process.list()}")
end

fn wait_for_status(pid :: Pid, status :: String) do
  while Map.get(Process.info(pid), "status") != status do
    Timer.sleep(1)
  end
end
