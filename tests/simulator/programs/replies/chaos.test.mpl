# A blocking queue, a pool and an actor on `a`, with callers on three nodes and couriers that reply.
# Each request has a unique tag, and its reply must return that tag.

@python("reply_probe.count_records", :here) fn count_records() -> Int

fn node(machine :: String) -> String = "${machine}@${machine}:4370"

fn whereis(name :: String) -> Pid = Process.whereis(name)

fn find(machine :: String, name :: String) -> Pid do
  Node.connect(node(machine))
  Node.call(node(machine), whereis, name).unwrap_or(Process.whereis("none"))
end

# Replies after a delay, which may exceed the caller's timeout.
actor courier(reply :: Pid<String>, tag :: String) do
  Timer.sleep(Random.int(0..150))
  Sim.sometimes("a reply is late", not Process.alive(reply))
  send(reply, tag)
  send(reply, "a second reply")
end

fn dispatch(reply :: Pid<String>, tag :: String) do
  Node.spawn(node(Random.pick(["a", "c"]).unwrap()), courier, reply, tag)
  ()
end

service Jobs do
  fn init() -> (Int, List<(Pid<String>, String)>) = (0, [])

  call Pop(tag :: String) :: String do |(items, waiting), reply|
    if items > 0 do
      spawn(dispatch, reply, tag)
      (items - 1, waiting)
    else
      Process.monitor(reply, reply)
      (0, waiting.append((reply, tag)))
    end
  end

  cast Push() do |(items, waiting)|
    case waiting do
      (reply, tag) :: rest -> do
        spawn(dispatch, reply, tag)
        (items, rest)
      end
      [] -> (items + 1, [])
    end
  end

  call Waiting() :: Int do |(items, waiting)|
    ((items, waiting), waiting.length())
  end

  receive do |(items, waiting)|
    gone -> (items, waiting.filter(fn ((reply, _)) -> reply != gone end))
  end
end

struct Waiter do
  borrower :: Pid
  reply :: Pid<String>
  tag :: String
end

# Lends two slots. A slot returns when its borrower exits.
service Slots do
  fn init() -> (List<Pid>, List<Waiter>) = ([], [])

  call CheckOut(borrower :: Pid, tag :: String) :: String do |(lent, waiting), reply|
    Process.monitor(borrower, borrower)
    lend(lent, waiting.append(Waiter {
      borrower: borrower,
      reply: reply,
      tag: tag
    }))
  end

  call Busy() :: Int do |(lent, waiting)|
    ((lent, waiting), lent.length() + waiting.length())
  end

  receive do |(lent, waiting)|
    gone -> lend(
      lent.filter(fn pid -> pid != gone end),
      waiting.filter(fn w -> w.borrower != gone end)
    )
  end
end

fn lend(lent :: List<Pid>, waiting :: List<Waiter>) -> (List<Pid>, List<Waiter>) do
  case waiting.filter(fn waiter -> Process.alive(waiter.reply) end) do
    first :: rest when lent.length() < 2 -> do
      send(first.reply, first.tag)
      lend(lent.append(first.borrower), rest)
    end
    alive -> (lent, alive)
  end
end

actor desk() do
  receive do
    (tag, reply) -> spawn(dispatch, reply, tag)
  end
  desk()
end

fn request(kind :: Int, tag :: String, ms :: Int) -> String do
  let me = Process.self()
  case (kind, ms) do
    (0, 0) -> Jobs.pop(find("a", "jobs"), tag, timeout: :infinity)
    (0, 1) -> Jobs.pop(find("a", "jobs"), tag)
    (0, _) -> Jobs.pop(find("a", "jobs"), tag, timeout: ms)
    (1, 0) -> Slots.check_out(find("a", "slots"), me, tag, timeout: :infinity)
    (1, _) -> Slots.check_out(find("a", "slots"), me, tag, timeout: ms)
    (_, 0) -> Process.ask(find("a", "desk"), fn reply -> (tag, reply) end, timeout: :infinity)
    _ -> Process.ask(find("a", "desk"), fn reply -> (tag, reply) end, timeout: ms)
  end
end

# Makes several requests in a row, so that a late reply could meet a later call.
actor caller(name :: String) do
  let kind = Random.int(0..3)
  for n in 0..(if kind == 1 do
    1
  else
    3
  end) do
    let tag = "${name}.${n}"
    let ms = Random.pick([0, 1, 30, 100]).unwrap()
    let outcome = Service.attempt(fn -> request(kind, tag, ms) end)
    assert_eq(outcome.unwrap_or(tag), tag)
    Sim.sometimes("a reply arrives", outcome.is_ok())
    Sim.sometimes("a call times out", outcome == Err(Timeout))
    Sim.sometimes("a call loses its node", outcome == Err(NoConnection))
  end
  Timer.sleep(Random.int(0..200))
end

actor kill_later(pid :: Pid) do
  Timer.sleep(Random.int(1..600))
  Process.exit(pid, "shutdown")
end

fn boot(machine :: String) do
  Node.start(node(machine), "a cookie for tests")
  if machine == "a" do
    Process.register("jobs", Jobs.start())
    Process.register("slots", Slots.start())
    Process.register("desk", spawn(desk))
  end
  for n in 0..12 do
    Timer.sleep(Random.int(0..300))
    spawn(kill_later, spawn(caller, "${machine}.${Timer.now_ms()}.${n}"))
    if n % 4 == 0 do
      spawn(fn -> Jobs.push(find("a", "jobs")) end)
    end
  end
  Timer.sleep(600)
  Sim.note("done", "yes")
end

fn is_clean(machine :: String) -> Bool do
  let count = fn ->
    if machine == "a" do
      count_records() + Jobs.waiting(whereis("jobs")) + Slots.busy(whereis("slots"))
    else
      count_records()
    end
  end
  Sim.on(machine, count) == Ok(0)
end

test("no waiter or address leaks, and no reply reaches another call") do
  Sim.run(fn ->
    let machines = ["a", "b", "c"]
    for machine in machines do
      Sim.start(machine, %{"MESH_DISCOVERY_SEED" => ""}, fn -> boot(machine) end)
    end
    Sim.chaos(2500)
    Sim.eventually("the callers finish", 60000, fn -> Sim.notes("done").size() == 3 end)
    Sim.eventually("nothing is left", 120000, fn -> machines.all(is_clean) end)
  end)
end
