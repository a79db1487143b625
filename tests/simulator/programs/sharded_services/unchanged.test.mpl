# Idle keys that have never changed stop, unless the program could tell.

from Machines import await_notes, notes, on_web, replace, start

type Event do
  Seen(Int)
  Up(String)
  Down(String)
end

actor child() do
  Timer.sleep(900000)
end

actor watcher(id :: Int) do
  Room.monitor(id, ())
  receive do
    _ -> Sim.note("down", "${id}")
  end
end

actor subscriber(id :: Int, ms :: Int) do
  Watch.subscribe(Room.total(id), Seen)
  Timer.sleep(ms)
end

fn tie(kind :: String) do
  case kind do
    "link" -> Process.link(spawn(child))
    "held monitor" ->
      Process.monitor(spawn(child), Seen(0))
      ()
    "job" ->
      let _ = Job.async(fn -> Timer.sleep(900000) end)
      ()
    "nodes" -> Node.subscribe(Up, Down)
    "node monitor" ->
      Node.monitor("web@web:4370", Seen(0))
      ()
    "subscription" -> Watch.subscribe(Clock.now(0), Seen)
    "trap" ->
      Process.trap_exit(true)
      ()
    "timer" -> Timer.send_after(spawn(sleeper), 1, 0)
    "Process.self" -> Sim.note("pid", "${Process.self()}")
    "exit" ->
      Process.exit(spawn(child), "shutdown")
      ()
    _ -> Timer.sleep(900000)
  end
end

actor sleeper() do
  receive do
    0 -> ()
  end
end

@sharded(role: "host") service Room do
  fn init(_id :: Int) = 0
  fn resume(total) = total

  call Add(n :: Int) :: Int do |total|
    (total + n, total + n)
  end

  call Get() :: Int do |total|
    (total, total)
  end

  call Me() :: Pid<Event> do |total|
    (total, self())
  end

  call Wait() :: Int do |total, _reply|
    total
  end

  cast Tie(kind :: String) do |total|
    tie(kind)
    total
  end

  watch Total() do |total|
    total
  end

  receive do |total|
    _ -> total
  end
end

@sharded(role: "host") service Plain do
  fn init(id :: Int) = id

  call Get() :: Int do |n|
    (n, n)
  end

  call Me() :: Pid do |n|
    (n, self())
  end
end

@sharded(role: "host") service Clock do
  fn init(_id :: Int) = Timer.now_ms()

  watch Now() do |started|
    started
  end
end

@sharded(role: "host", idle: 600000) service Visit do
  fn init(_id :: Int) = 0

  call Add(n :: Int) :: Int do |total|
    if n == 0 do
      (total, total)
    else
      (total + n, total + n)
    end
  end
end

test("an unchanged key stops after one to two idle minutes, and a changed one stays") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> (Room.add(1, 7), Room.get(2), Room.get(3), Room.get(4, id: "x")) end)
    Timer.sleep(50000)
    on_web(fn -> Room.get(5) end)
    Timer.sleep(59000)
    assert_eq(on_web(fn -> (Room.get(3), Room.keys()) end), (0, [1, 2, 3, 4, 5]))
    Timer.sleep(13000)
    assert_eq(on_web(Room.keys), [1, 3, 4])
    Timer.sleep(120000)
    assert_eq(on_web(fn -> (Room.keys(), Room.get(1), Room.add(2, 1)) end), ([1, 4], 7, 1))
  end)
end

test("a key stays if the program could notice its stop") do
  Sim.run(fn ->
    start(["a"])
    let kinds = [
      "link",
      "held monitor",
      "job",
      "nodes",
      "node monitor",
      "subscription",
      "trap",
      "timer",
      "Process.self",
      "exit",
      "busy"
    ]
    let pid = on_web(fn ->
      for (id, kind) in kinds.enumerate() do
        Room.tie(id, kind)
      end
      spawn(watcher, 11)
      spawn(subscriber, 12, 900000)
      spawn(fn -> Room.wait(13, timeout: 900000) end)
      Room.get(15)
      Room.me(14)
    end)
    Timer.sleep(190000)
    assert_eq(on_web(fn -> (Room.keys(), Process.alive(pid)) end), ((0..15).to_list(), true))
    assert_eq((notes("down"), on_web(Clock.keys)), ([], [0]))
  end)
end

test("an unchanged key stops when its last watcher has left, unless init reads the clock") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      spawn(subscriber, 1, 130000)
      Watch.get(Clock.now(1))
    end)
    Timer.sleep(185000)
    assert_eq(on_web(Room.keys), [1])
    Timer.sleep(120000)
    assert_eq(on_web(fn -> (Room.keys(), Clock.keys()) end), ([], [1]))
  end)
end

test("an unchanged key stops after a move, unless its pid was exposed before") do
  Sim.run(fn ->
    start(["a"])
    let pids = on_web(fn ->
      assert_eq((Room.get(1), Plain.get(1), Room.add(3, 1)), (0, 1, 1))
      (Room.me(2), Plain.me(2))
    end)
    replace("a", "b")
    replace("b", "c")
    Timer.sleep(125000)
    assert_eq(on_web(fn -> (Room.keys(), Plain.keys()) end), ([2, 3], [2]))
    assert_eq(on_web(fn -> (Room.me(2), Plain.me(2)) end), pids)
  end)
end

test("a long idle time applies only to the keys that have changed") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> (Visit.add(1, 0), Visit.add(2, 1)) end)
    Timer.sleep(125000)
    assert_eq(on_web(Visit.keys), [2])
    Timer.sleep(1000000)
    assert_eq(on_web(Visit.keys), [2])
    Timer.sleep(80000)
    assert_eq(on_web(Visit.keys), [])
  end)
end

test("a request that meets the stop of an unchanged key runs once") do
  Sim.run(fn ->
    start(["a"])
    Sim.on("a", fn ->
      for id in 0..3 do
        spawn(fn ->
          Room.get(id)
          # The second sweep is due at the same time.
          Timer.sleep(60000)
          Timer.sleep(59999 + id)
          Sim.note("totals", "${Room.add(id, 1)} ${Room.get(id)}")
        end)
      end
      ()
    end).unwrap()
    Timer.sleep(120000)
    await_notes("totals", ["1 1", "1 1", "1 1"])
  end)
end
