# After too many restarts, a supervisor stops its children and crashes. Its parent restarts it until
# the parent also exceeds its restart limit.
actor fragile() do
  Process.register("fragile", self())
  receive do
    :crash -> panic("crash")
  end
end

actor steady() do
  receive do
    :never -> ()
  end

  terminate do
    println("steady is stopped")
  end
end

supervisor Inner do
  max_restarts: 1
  max_seconds: 60
  child steady do
    start: fn -> spawn(steady) end
  end

  child fragile do
    start: fn -> spawn(fragile) end
  end
end

supervisor Outer do
  max_restarts: 1
  max_seconds: 60
  child inner do
    start: fn -> spawn(Inner) end
  end
end

fn wait_for_fragile() -> Pid do
  while !Process.alive(Process.whereis("fragile")) do
    Timer.sleep(1)
  end
  Process.whereis("fragile")
end

fn crash(times :: Int) do
  if times > 0 do
    let pid = wait_for_fragile()
    send(pid, :crash)
    while Process.alive(pid) do
      Timer.sleep(1)
    end
    crash(times - 1)
  end
end

fn main() do
  let outer = spawn(Outer)
  let first = Supervisor.child(outer, "inner")
  Process.monitor(first)
  Process.monitor(outer)
  crash(2)
  receive do
    (:down, _, pid, reason) -> println("inner: ${pid == first} ${reason}")
  end
  wait_for_fragile()
  let second = Supervisor.child(outer, "inner")
  println("${second != first} ${Supervisor.count(second)}")
  crash(2)
  receive do
    (:down, _, pid, reason) -> println("outer: ${pid == outer} ${reason}")
  end
  println("${Process.alive(second)} ${Process.whereis("fragile")}")
end
