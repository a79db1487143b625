# A monitor with a message delivers that message instead of `:down`.

type Event do
  Stop
  Exited(String)
end

actor idle() do
  receive do
    :stop -> ()
  end
end

service Registry do
  fn init(pid :: Pid) do
    Process.monitor(pid, "from init")
    []
  end

  cast Watch(pid :: Pid) do |events|
    Process.monitor(pid, "from a handler")
    events
  end

  call Events() :: List<String> do |events|
    (events, events)
  end

  receive do |events|
    event -> event :: events
  end
end

actor watcher() do
  let pid = spawn(idle)
  Process.monitor(pid, Exited("live"))
  Process.demonitor(Process.monitor(pid, Exited("removed")))
  send(pid, :stop)
  receive do
    Exited(name) -> println(name)
  end

  # The process has exited, so the messages are in the mailbox at once, although it is full.
  Process.limit(self(), 1)
  send(self(), Stop)
  let flushed = Process.monitor(pid, Exited("flushed"))
  Process.monitor(pid, Exited("skipped"))
  Process.monitor(pid, Exited("dead"))
  receive do
    (:down, _, _, _) -> println("a system message")
    Exited("dead") -> println("dead")
  end
  Process.demonitor(flushed)
  for _ in 0..2 do
    receive do
      event -> println("${event}")
    end
  end

  let registry = Registry.start(pid)
  Registry.watch(registry, pid)
  Registry.events(registry)
  println("${Registry.events(registry)}")
end

fn main() do
  Process.monitor(spawn(watcher), ())
  receive do
    () -> println("local: ${Node.of(self()) == Node.self()}")
  end
end
