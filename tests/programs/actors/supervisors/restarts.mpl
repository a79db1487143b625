# Restart types: permanent always restarts, transient only after a crash, temporary never.
actor worker(name :: String, boss :: Pid) do
  Process.register(name, self())
  send(boss, "${name} starts")
  receive do
    :crash -> panic("${name} crashes")
    :stop -> ()
    :shutdown -> shut_down(self())
  end
end

fn shut_down(pid :: Pid) do
  Process.exit(pid, "shutdown")
  ()
end

# Waits until the process is registered under its name.
fn up(name :: String, pid :: Pid) -> Pid do
  if Process.whereis(name) == pid do
    pid
  else
    Timer.sleep(1)
    up(name, pid)
  end
end

supervisor Workers do
  strategy: one_for_one
  max_restarts: 100
  max_seconds: 60
  child permanent do
    start: fn -> up("permanent", spawn(worker, "permanent", Process.whereis("boss"))) end
    restart: permanent
    shutdown: 1000
  end

  child transient do
    start: fn -> up("transient", spawn(worker, "transient", Process.whereis("boss"))) end
    restart: transient
  end

  child temporary do
    start: fn -> up("temporary", spawn(worker, "temporary", Process.whereis("boss"))) end
    restart: temporary
    shutdown: brutal_kill
  end
end

fn main() do
  Process.register("boss", self())
  let sup = spawn(Workers)
  # The timeout is short only where no restart is expected.
  let (restart, no_restart) = (3_600_000, 50)
  let next = fn ms ->
    receive do
      line -> println(line)
      after ms -> println("nothing starts")
    end
  end
  next(restart)
  next(restart)
  next(restart)
  let tell = fn name, what, ms ->
    println("${what} ${name}")
    let pid = Process.whereis(name)
    Process.monitor(pid)
    send(pid, what)
    receive do
      (:down, _, _, _) -> ()
    end
    next(ms)
    println("${Supervisor.count(sup)} run")
  end
  tell("permanent", :stop, restart)
  tell("permanent", :crash, restart)
  tell("permanent", :shutdown, restart)
  tell("transient", :crash, restart)
  tell("transient", :stop, no_restart)
  tell("temporary", :crash, no_restart)
  println("${Supervisor.child(sup, "permanent") == Process.whereis("permanent")}")
  println("${Supervisor.child(sup, "transient")}")
  println("${Supervisor.child(sup, "no such child")}")
end
