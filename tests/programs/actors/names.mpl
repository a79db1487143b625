# The local process name registry.
actor clerk(boss :: Pid) do
  receive do
    (customer, n) -> send(customer, n + 1)
  end

  terminate do
    # The name is still registered.
    send(boss, (:still, Process.whereis("clerk") == self()))
  end
end

fn main() do
  let pid = spawn(clerk, self())
  println("${Process.register("clerk", pid)} ${Process.register("clerk", pid)}")
  println("${Process.register("second", pid)} ${Process.register("", pid)}")
  println("${Process.register("main", self())} ${Process.whereis("main") == self()}")
  println("${Process.whereis("clerk") == pid} ${Process.whereis("second") == pid}")
  println("${Process.unregister("second")} ${Process.unregister("second")}")
  println("${Process.whereis("second") == pid} ${Process.alive(Process.whereis("second"))}")
  Process.monitor(pid)
  println("${Process.ask(Process.whereis("clerk"), fn reply -> (reply, 41) end)}")
  receive do
    (:still, there) -> println("still ${there}")
  end
  receive do
    (:down, _, _, _) -> println("${Process.register("clerk", self())}")
  end
  send(Process.whereis("nobody"), :lost)
  println("${Process.whereis("nobody")}")
end
