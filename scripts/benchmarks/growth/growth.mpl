# Workloads with many messages, children or monitors. The first argument selects the workload,
# and `Probe.size()` is the number of items.
actor idle() do
  receive do
    :stop -> ()
  end
end

fn start_idle() -> Pid = spawn(idle)

# ---------------------------------------------------------------- messages

# Selective receive skips each queued message ten times.
actor reader(left :: Int, count :: Int, began :: Float) do
  receive do
    (:wanted, _) -> ()
  end
  if left > 1 do
    reader(left - 1, count, began)
  else
    Probe.record(count, Probe.seconds() - began)
  end
end

actor messages(count :: Int) do
  for n in 0..count do
    send(self(), (:other, n))
  end
  for n in 0..10 do
    send(self(), (:wanted, n))
  end
  reader(10, count, Probe.seconds())
end

# ---------------------------------------------------------------- children

supervisor Pool do
  strategy: simple_one_for_one
  child idle do
    start: fn -> spawn(idle) end
    restart: temporary
  end
end

fn await_end(pool :: Pid) do
  if Supervisor.count(pool) > 0 do
    Timer.sleep(1)
    await_end(pool)
  end
end

# The children exit in reverse order of their start.
actor children(count :: Int) do
  let pool = spawn(Pool)
  let pids = for _n in 0..count do
    Supervisor.start_child(pool)
  end
  let began = Probe.seconds()
  for pid in List.reverse(pids) do
    send(pid, :stop)
  end
  await_end(pool)
  Probe.record(count, Probe.seconds() - began)
end

# ---------------------------------------------------------------- monitors

actor down(left :: Int, count :: Int, now, began :: Float) do
  receive do
    (:down, _, _, _) -> ()
  end
  if left > 1 do
    down(left - 1, count, now, began)
  else
    Probe.record(count, now() - began)
    Node.stop()
  end
end

actor watchers(pid :: Pid, count :: Int, now) do
  for _n in 0..count do
    Process.monitor(pid)
  end
  send(pid, :stop)
  down(count, count, now, now())
end

actor watchers_elsewhere(name :: String, cookie :: String, other :: String, count :: Int) do
  Node.start(name, cookie)
  case Node.call(other, start_idle) do
    Ok(pid) -> watchers(pid, count, Probe.clock)
    Err(why) -> panic(why)
  end
end

# ---------------------------------------------------------------- cluster requests

# Many actors send a request concurrently. Each reports 0 when its request has succeeded.
actor register(boss :: Pid, n :: Int, _other :: String) do
  send(boss, Global.register("name ${n}", Process.self()))
  receive do
    :stop -> ()
  end
end

actor start_elsewhere(boss :: Pid, _n :: Int, other :: String) do
  send(boss, if Process.alive(Node.spawn_link(other, idle)) do
    0
  else
    1
  end)
  receive do
    :stop -> ()
  end
end

actor gather(left :: Int, count :: Int, began :: Float) do
  receive do
    0 -> ()
    _ -> panic("refused")
  end
  if left > 1 do
    gather(left - 1, count, began)
  else
    Probe.record(count, Probe.clock() - began)
    Node.stop()
  end
end

fn connect(name :: String, cookie :: String, other :: String) -> Float do
  Node.start(name, cookie)
  if Node.connect(other) != 0 do
    panic("not connected")
  end
  Probe.clock()
end

fn main() do
  let count = Probe.size()
  case Env.args() do
    ["server", name, cookie] -> println("ready ${Node.start(name, cookie)}")
    ["messages"] -> println("${spawn(messages, count)}")
    ["children"] -> println("${spawn(children, count)}")
    ["watchers"] -> println("${spawn(watchers, spawn(idle), count, Probe.seconds)}")
    ["watchers elsewhere", name, cookie, other] -> do
      println("${spawn(watchers_elsewhere, name, cookie, other, count)}")
    end
    ["names", name, cookie, other] -> do
      let boss = spawn(gather, count, count, connect(name, cookie, other))
      for n in 0..count do
        spawn(register, boss, n, other)
      end
    end
    ["actors elsewhere", name, cookie, other] -> do
      let boss = spawn(gather, count, count, connect(name, cookie, other))
      for n in 0..count do
        spawn(start_elsewhere, boss, n, other)
      end
    end
    _ -> println("what?")
  end
end
