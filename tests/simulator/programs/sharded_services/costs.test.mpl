# The cost of moves: keys that arrive without a process, the size of a step, and the estimate.

from Machines import await_notes, host, host_settings, metric, notes, observe, on_web, replace, start

@sharded(role: "host") service Room do
  fn init(_id :: Int) = 0

  call Add(n :: Int) :: Int do |count|
    (count + n, count + n)
  end

  call Me() :: Pid<Int> do |count|
    (count, self())
  end

  cast Remind(ms :: Int) do |count|
    Timer.send_after(self(), ms, 10)
    count
  end

  receive do |count|
    n ->
      Sim.note("received", "${count + n}")
      count + n
  end

  terminate do |count|
    Sim.note("terminated", "${count}")
  end
end

@sharded(role: "host", idle: 2000) service Visit do
  fn init(_id :: Int) = 0

  call Me() :: Pid do |count|
    (count + 1, self())
  end
end

@sharded(role: "host", idle: 2000) service Session do
  fn init(_id :: Int) = 0

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end

  terminate do |count|
    Sim.note("terminated", "session ${count}")
  end
end

@sharded(role: "host") service Blob do
  fn init(_id :: Int) = ""

  call Plan(count :: Int) :: () do |text|
    for _ in 0..count do
      Blob.clear(Service.key(), after: 86400000)
    end
    (text, ())
  end

  cast Clear() do |_|
    ""
  end

  call Grow(bytes :: Int) :: Int do |text|
    (text <> String.repeat("x", bytes), String.length(text) + bytes)
  end
end

@sharded(role: "host") service Guard do
  fn init(_id :: Int) -> List<String> do
    Process.trap_exit(true)
    Process.limit(self(), 2)
    []
  end

  call Me() :: Pid do |log|
    (log, self())
  end

  call Read() :: List<String> do |log|
    (log, log)
  end

  cast Sleep(ms :: Int) do |log|
    Timer.sleep(ms)
    log
  end

  receive do |log|
    (:exit, _, reason) -> log.append(reason)
  end
end

fn add_to_all(n :: Int) = on_web(fn ->
  (0..40).to_list().map(fn id -> Room.add(id, n) end).uniq()
end)

fn processes(name :: String) = metric(name, "mesh_processes{definition=\"Main.Room\"")

test("an idle key moves without a process, and gets one at its first request") do
  Sim.run(fn ->
    start(["a"])
    add_to_all(1)
    replace("a", "b")
    replace("b", "c")
    let before = processes("c")
    assert_eq((metric("c", "mesh_sharded_keys{"), on_web(Room.keys).length()), (40.0, 40))
    assert_eq(add_to_all(1), [2])
    # Some seeds give every key its process at once.
    Sim.sometimes("the keys had no process", (before, processes("c")) == (0.0, 40.0))
  end)
end

test("a key without a process gets its timers, messages and monitors, and runs terminate") do
  Sim.run(fn ->
    start(["a"])
    let pids = on_web(fn -> [1, 2, 3, 4].map(Room.me) end)
    on_web(fn -> [1, 2, 3, 4].map(fn id -> Room.add(id, id) end) end)
    on_web(fn ->
      Room.remind(1, 2000)
      Room.remind(1, 2500)
    end)
    replace("a", "b")
    replace("b", "c")
    await_notes("received", ["11", "21"])
    observe(pids[2])
    on_web(fn ->
      send(pids[1], 100)
      Service.stop(pids[2])
    end)
    await_notes("down", ["normal"])
    Sim.stop("c")
    assert_eq(notes("terminated").sort(), ["102", "21", "3", "4"])
  end)
end

test("Process.list and Process.info include a key without a process") do
  Sim.run(fn ->
    start(["a"])
    let pid = on_web(fn -> Room.me(1) end)
    let describe = fn ->
      let info = Process.info(pid)
      (
        Process.list().count(fn other -> other == pid end),
        ["status", "label", "mailbox"].map(fn name -> info.get(name) end)
      )
    end
    let before = Sim.on("a", describe)
    replace("a", "b")
    assert_eq([Sim.on("b", describe), Sim.on("b", describe)], [before, before])
    assert_eq(on_web(fn -> Process.info(pid).get("status") end), "remote")
  end)
end

test("a key traps exits and limits its mailbox from the moment at which it arrives") do
  Sim.run(fn ->
    start(["a"])
    let pids = on_web(fn -> [0, 1, 2].map(Guard.me) end)
    on_web(fn -> Guard.sleep(0, 1500) end)
    let stop = Job.async(fn -> replace("a", "b") end)
    Timer.sleep(1000)
    on_web(fn -> [Process.exit(pids[0], "moving"), Process.exit(pids[1], "idle")] end)
    Job.await(stop).unwrap()
    assert_eq(on_web(fn -> [0, 1].map(Guard.read) end), [["moving"], ["idle"]])
    assert_eq(Sim.on("b", fn -> Process.info(pids[2]).get("limit") end), Ok("2"))
  end)
end

test("a key without a process stops after idle") do
  Sim.run(fn ->
    start(["a"])
    observe(on_web(fn -> Visit.me(1) end))
    on_web(fn -> Session.next(1) end)
    replace("a", "b")
    assert_eq(on_web(fn -> (Visit.keys(), Session.keys()) end), ([1], [1]))
    await_notes("down", ["normal"])
    await_notes("terminated", ["session 1"])
    assert_eq(on_web(fn -> (Visit.keys(), Session.keys()) end), ([], []))
  end)
end

fn rounds_to_move(bytes :: Int, old :: String, new :: String) -> Float do
  host(new)
  Timer.sleep(1000)
  on_web(fn -> (0..40).to_list().map(fn id -> Blob.grow(id, bytes) end) end)
  let before = metric(new, "mesh_sharded_rounds_total ")
  Sim.stop(old)
  metric(new, "mesh_sharded_rounds_total ") - before
end

test("large states move in more steps than small ones") do
  Sim.run(fn ->
    start(["a"])
    let (small, large) = (rounds_to_move(1, "a", "b"), rounds_to_move(300000, "b", "c"))
    assert(large >= small + 8.0)
    assert_eq(on_web(fn -> (0..40).to_list().map(fn id -> Blob.grow(id, 0) end).uniq() end), [
      300001
    ])
  end)
end

test("a running node exports and warns of a move that would take over half of its timeout") do
  Sim.run(fn ->
    Sim.start("a", host_settings().put("MESH_SHUTDOWN_TIMEOUT_MS", "100"), Node.start_from_env)
    Timer.sleep(1000)
    assert_eq(metric("a", "mesh_sharded_move_estimate_seconds "), 0.0)
    Sim.on("a", fn -> Blob.grow(1, 8000000) end).unwrap()
    Timer.sleep(21000)
    assert(metric("a", "mesh_sharded_move_estimate_seconds ") > 0.05)
  end)
end

test("the estimate of a move includes the timers of the keys") do
  Sim.run(fn ->
    start(["a"])
    Sim.on("a", fn -> Blob.plan(1, 2000) end).unwrap()
    Timer.sleep(21000)
    assert(metric("a", "mesh_sharded_move_estimate_seconds ") > 0.02)
  end)
end
