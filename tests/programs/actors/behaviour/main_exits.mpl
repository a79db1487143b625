# Returning from main is a normal exit: its names are released and its monitors fire.
actor watcher(boss :: Pid) do
  Process.monitor(boss)
  send(boss, :ready)
  receive do
    (:down, _, _, reason) -> println("main ended: ${reason}, name: ${Process.whereis("main")}")
  end
end

actor linked(boss :: Pid, other :: Pid) do
  link(boss)
  send(boss, :ready)
  while Process.alive(other) do
    Timer.sleep(1)
  end
  println("still here")
end

fn main() do
  Process.register("main", self())
  spawn(linked, self(), spawn(watcher, self()))
  receive do
    :ready -> ()
  end
  receive do
    :ready -> ()
  end
  println("main ends")
end
