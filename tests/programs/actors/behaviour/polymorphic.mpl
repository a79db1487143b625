# An actor with an unconstrained message type is generic. Each spawn instantiates the type.
actor sink(label :: String) do
  receive do
    message -> println("${label} got something")
  end
end

actor printer() do
  receive do
    text -> println(text <> "!")
  end
end

fn main() do
  let first = spawn(sink, "first")
  send(first, 1)
  wait_for_exit(first)
  let second = spawn(sink, "second")
  send(second, "text")
  wait_for_exit(second)
  let untyped :: Pid = spawn(printer)
  send(untyped, "typed by nobody")
  wait_for_exit(untyped)
  let pids = [spawn(printer), spawn(printer)]
  for pid in pids do
    send(pid, "from a list")
  end
end

fn wait_for_exit(pid :: Pid) do
  while Process.alive(pid) do
    Timer.sleep(1)
  end
end
