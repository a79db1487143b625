# A dynamic child that fails to start is not added and affects no other process. Processes that its
# start function spawned before failing are cleaned up.
actor session() do
  receive do
    :die -> panic("session dies")
  end
end

fn start() -> Pid do
  let pid = spawn(session)
  if Process.whereis("full") == Process.whereis("nobody") do
    pid
  else
    panic("not now")
  end
end

supervisor Sessions do
  strategy: simple_one_for_one
  child session do
    start: fn -> start() end
    restart: temporary
  end
end

fn main() do
  let sessions = spawn(Sessions)
  let first = Supervisor.start_child(sessions)
  println("${Supervisor.count(sessions)} ${Process.alive(first)}")
  Process.register("full", self())
  println("${Supervisor.start_child(sessions)} ${Supervisor.count(sessions)}")
  # The three remaining processes are main, the supervisor and the first child.
  while List.length(Process.list()) > 3 do
    Timer.sleep(1)
  end
  println("${List.length(Process.list())}")
  Process.unregister("full")
  let third :: Pid = Supervisor.start_child(sessions)
  println("${Supervisor.count(sessions)}")
  Process.monitor(third)
  send(third, :die)
  receive do
    (:down, _, _, reason) -> println("${reason} ${Supervisor.count(sessions)}")
  end
end
