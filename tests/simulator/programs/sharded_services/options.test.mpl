# Delayed casts, request ids and deletion. `test_one_model.py` has the rules that entities share.

from Machines import await_notes, begin, host, notes, observe, on_web, outcome, replace, start

struct State do
  count :: Int = 0
  waiting :: List<Pid<String>> = []
end

actor saboteur(reply :: Pid<String>) do
  Process.link(reply)
  Timer.sleep(100)
  Process.exit(self(), "sabotage")
end

@sharded(role: "host", idle: 60000) service Room do
  fn init(_id :: Int) = State {}

  call Next() :: Int do |room|
    (%{room | count: room.count + 1}, room.count + 1)
  end

  call Text(bytes :: Int) :: String do |room|
    (%{room | count: room.count + 1}, "x".repeat(bytes))
  end

  call Me() :: Pid do |room|
    (room, self())
  end

  cast Add(n :: Int) do |room|
    %{room | count: room.count + n}
  end

  cast Ring(text :: String) do |room|
    Sim.note("ring", text)
    room
  end

  cast Arm(text :: String, ms :: Int) do |room|
    Room.ring(Service.key(), text, after: ms, timer: "alarm")
    room
  end

  cast Disarm(pause :: Int) do |room|
    Timer.sleep(pause)
    Service.cancel("alarm")
    room
  end

  cast Sleep(ms :: Int) do |room|
    Timer.sleep(ms)
    room
  end

  cast Limit() do |room|
    Process.limit(self(), 1)
    room
  end

  call Delete(pause :: Int) :: Int do |room|
    Service.delete()
    Timer.sleep(pause)
    (room, room.count)
  end

  call Wait() :: String do |room, reply|
    %{room | waiting: room.waiting.append(reply)}
  end

  call Poll(ms :: Int) :: String do |room, reply|
    Timer.send_after(reply, ms, "late")
    %{room | count: room.count + 1}
  end

  call Delegate() :: String do |room, reply|
    spawn(saboteur, reply)
    room
  end

  call Fail(should_panic :: Bool) :: String do |room, reply|
    if should_panic do
      panic("broken")
    end
    Service.stop(self())
    send(reply, "stopped")
    room
  end

  call Waiting() :: List<Pid<String>> do |room|
    (room, room.waiting)
  end

  call Alive() :: List<Bool> do |room|
    (room, room.waiting.map(Process.alive))
  end
end

@sharded(role: "host") service Visit do
  fn init(id :: Int) do
    Visit.leave(id, after: 5000)
    0
  end

  cast Leave() do |count|
    Service.delete()
    count
  end
end

@sharded(role: "host") service Total do
  fn init() = 0

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end
end

actor mourner() do
  Total.monitor("total")
  receive do
    text -> Sim.note("down", text)
  end
end

fn count(id :: Int) = on_web(fn -> Room.next(id) - 1 end)

fn attempt(function) = on_web(fn -> Service.attempt(function) end)

fn lacks_reply(function) -> Bool do
  "${attempt(function)}".starts_with("Err(NoReply(the request has already taken effect")
end

test("a delayed cast starts its key, moves with it, and arrives once") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Room.ring(1, "unnamed", after: 9000)
      Room.arm(2, "replaced", 8000)
      Room.arm(3, "cancelled", 8000)
      # This one is still in the mailbox when its key moves.
      Room.sleep(4, 1000)
      Room.ring(4, "unread", after: 11000)
    end)
    replace("a", "b")
    replace("b", "c")
    assert_eq((on_web(Room.keys), notes("ring")), ([1, 2, 3, 4], []))
    on_web(fn ->
      Room.arm(2, "named", 20000)
      Room.disarm(3, 0)
    end)
    await_notes("ring", ["unnamed", "unread"])
    await_notes("ring", ["unnamed", "unread", "named"])
  end)
end

test("a timer that is due can be cancelled, and survives a move and a full mailbox") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Room.arm(1, "cancelled", 100)
      Room.disarm(1, 500)
      Timer.sleep(1000)
      Room.arm(2, "kept", 200)
      Room.limit(2)
      Room.sleep(2, 2000)
      Timer.sleep(100)
      Room.add(2, 1)
    end)
    replace("a", "b")
    Timer.sleep(3000)
    assert_eq(notes("ring"), ["kept"])
  end)
end

test("a delayed cast keeps its key from idle, with or without a process") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Room.ring(1, "dormant", after: 130000) end)
    replace("a", "b")
    on_web(fn -> Room.ring(2, "running", after: 130000) end)
    Timer.sleep(125000)
    await_notes("ring", ["dormant", "running"])
    Timer.sleep(125000)
    assert_eq(on_web(Room.keys), [])
  end)
end

test("ids move with their key, and are lost when it stops") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Room.next(1, id: "call")
      Room.add(1, 10, id: "cast")
      Room.sleep(2, 1000)
      Room.add(2, 10, id: "unread")
    end)
    replace("a", "b")
    replace("b", "c")
    on_web(fn ->
      Room.add(1, 10, id: "cast")
      Room.add(2, 10, id: "unread")
    end)
    assert_eq((on_web(fn -> Room.next(1, id: "call") end), count(1), count(2)), (1, 11, 10))
    on_web(fn -> Service.stop(Room.me(1)) end)
    on_web(fn -> Room.add(1, 10, id: "cast") end)
    assert_eq(count(1), 10)
  end)
end

test("a refused cast is a dead letter") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> [1, 2].map(fn n -> Room.add(1, n, id: "same") end) end)
    assert_eq(count(1), 1)
  end)
end

test("a crash loses the pid, the delayed casts and the ids, and only a request starts the key") do
  Sim.run(fn ->
    start(["a"])
    let pid = on_web(fn ->
      Room.add(1, 10)
      assert_eq(Room.next(1, id: "x"), 11)
      Room.ring(1, "unnamed", after: 3000)
      Room.arm(1, "named", 3000)
      Room.me(1)
    end)
    observe(pid)
    Sim.crash("a")
    host("b")
    Timer.sleep(20000)
    assert_eq((notes("down"), notes("ring"), on_web(Room.keys)), (["noconnection"], [], []))
    assert_eq(on_web(fn -> (Room.next(1, id: "x"), Process.alive(pid)) end), (1, false))
  end)
end

test("a key remembers the ids of replies that it has dropped") do
  Sim.run(fn ->
    start(["a"])
    Sim.on("a", fn ->
      for id in ["old"] ++ (0..13).map(fn n -> "${n}" end) ++ ["0"] do
        assert_eq(Room.text(2, 600000, id: id).length(), 600000)
      end
    end).unwrap()
    assert(lacks_reply(fn -> Room.text(2, 600000, id: "old") end))
    assert_eq(count(2), 14)
  end)
end

test("the repetitions of an open call get its later reply, also after a move") do
  Sim.run(fn ->
    start(["a"])
    assert_eq(attempt(fn -> Room.wait(1, id: "x", timeout: 100) end), Err(Timeout))
    let before = begin(fn -> Room.wait(1, id: "x", timeout: 60000) end)
    let reply = on_web(fn -> Room.waiting(1) end).head()
    observe(reply)
    replace("a", "b")
    let later = begin(fn -> Room.wait(1, id: "x", timeout: 60000) end)
    assert_eq(on_web(fn -> (Room.alive(1), Process.alive(reply)) end), ([true], true))
    on_web(fn -> send(reply, "done") end)
    assert_eq([outcome(before), outcome(later)], [Ok("done"), Ok("done")])
    await_notes("down", ["normal"])
    assert_eq(on_web(fn -> (Room.wait(1, id: "x"), Room.alive(1)) end), ("done", [false]))
  end)
end

test("a later reply is recorded although no caller waits for it") do
  Sim.run(fn ->
    start(["a"])
    assert_eq(attempt(fn -> Room.poll(1, 3000, id: "x", timeout: 100) end), Err(Timeout))
    replace("a", "b")
    Timer.sleep(4000)
    assert_eq((on_web(fn -> Room.poll(1, 3000, id: "x", timeout: 100) end), count(1)), ("late", 1))
  end)
end

test("an open call with an id fails like any other") do
  Sim.run(fn ->
    Sim.allow_panic("broken")
    start(["a"])
    assert_eq(outcome(begin(fn -> Room.delegate(1, id: "x") end)), Err(Crashed("sabotage")))
    assert(lacks_reply(fn -> Room.delegate(1, id: "x") end))
    assert_eq(attempt(fn -> Room.fail(1, true, id: "y") end), Err(Crashed("broken")))
    let open = begin(fn -> Room.wait(1, id: "z") end)
    assert_eq(attempt(fn -> Room.fail(1, false, id: "y") end), Ok("stopped"))
    assert_eq(outcome(open), Err(Crashed("normal")))
  end)
end

test("a key gives up the oldest open calls that no caller awaits") do
  Sim.run(fn ->
    start(["a"])
    let patient = begin(fn -> Room.wait(1, id: "patient", timeout: :infinity) end)
    let alive = Sim.on("a", fn ->
      for n in 0..2010 do
        let _ = Service.attempt(fn -> Room.wait(1, id: "${n}", timeout: 0) end)
      end
      Room.alive(1)
    end).unwrap()
    assert_eq((alive[0], alive[1], alive[2010]), (true, false, true))
    on_web(fn -> send(Room.waiting(1).head(), "done") end)
    assert_eq(outcome(patient), Ok("done"))
  end)
end

test("a deletion stops the key, also if the key must move meanwhile") do
  Sim.run(fn ->
    start(["a"])
    observe(on_web(fn -> Room.me(1) end))
    on_web(fn ->
      Room.add(1, 5)
      Room.arm(1, "named", 4000)
      Room.ring(1, "unnamed", after: 5000)
    end)
    let deletion = begin(fn -> Room.delete(1, 2000) end)
    on_web(fn -> Room.add(1, 1) end)
    replace("a", "b")
    assert_eq((outcome(deletion), count(1)), (Ok(5), 1))
    await_notes("down", ["normal"])
    await_notes("ring", ["unnamed"])
  end)
end

test("a delayed cast of init does not start a deleted key again") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Visit.leave(1) end)
    Timer.sleep(100)
    assert_eq(on_web(Visit.keys), [])
  end)
end

test("a single instance runs once in the cluster, and moves") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Total.next() end)
    replace("a", "b")
    assert_eq((on_web(Total.next), Sim.on("b", Total.next)), (2, Ok(3)))
    on_web(fn ->
      spawn(mourner)
      Timer.sleep(100)
    end)
    Sim.crash("b")
    await_notes("down", ["total"])
  end)
end

test("an HTTP handler answers 503 while no node hosts the service") do
  Sim.run(fn ->
    Sim.allow_panic("no connected node hosts")
    Sim.start("front", fn ->
      Node.start_from_env().unwrap()
      HTTP.router()
        |> HTTP.on_get("/", fn _ -> HTTP.response(200, "${Room.next(1)}") end)
        |> HTTP.serve(8080)
    end)
    Timer.sleep(2000)
    assert_eq(Http.send(Http.build(:get, "http://front:8080/")).unwrap().status, 503)
  end)
end
