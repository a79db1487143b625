# The pid of a key, its timers, and the calls that await a later reply.

from Machines import await_notes, begin, host, host_settings, notes, observe, observer, on_web
from Machines import outcome, replace, start

type Event do
  Log(String)
  Question(Pid<Int>)
  Gone(String)
  Later(Pid<String>)
end

struct Room do
  log :: List<String> = []
  first :: Pid<Event>
  waiting :: List<Pid<String>> = []
  timer :: Int = 0
end

@sharded(role: "host") service Lobby do
  fn init(_id :: Int) = Room { first: self() }

  call Me() :: Pid<Event> do |room|
    assert_eq(self(), room.first)
    (room, self())
  end

  call Read() :: List<String> do |room|
    (room, room.log)
  end

  call Wait() :: String do |room, reply|
    %{room | waiting: room.waiting.append(reply)}
  end

  call Watched() :: String do |room, reply|
    Process.monitor(reply, Gone("caller"))
    %{room | waiting: room.waiting.append(reply)}
  end

  call Poll(ms :: Int) :: String do |room, reply|
    Timer.send_after(reply, ms, "late")
    room
  end

  call Waiting() :: List<Pid<String>> do |room|
    (room, room.waiting)
  end

  call Alive() :: List<Bool> do |room|
    (room, room.waiting.map(Process.alive))
  end

  cast Answer(text :: String) do |room|
    for reply in room.waiting do
      send(reply, text)
    end
    room
  end

  cast Remind(pid :: Pid<Event>, ms :: Int, text :: String) do |room|
    %{room | timer: Timer.start(pid, ms, Log(text))}
  end

  cast Repeat(pid :: Pid<Event>, ms :: Int) do |room|
    %{room | timer: Timer.send_every(pid, ms, Log("tick"))}
  end

  call Cancel() :: Bool do |room|
    (room, Timer.cancel(room.timer))
  end

  cast Follow(pid :: Pid<Event>) do |room|
    %{room | timer: Process.monitor(pid, Gone("followed"))}
  end

  cast FollowKey(id :: Int) do |room|
    Lobby.monitor(id, Gone("key"))
    room
  end

  cast Unfollow() do |room|
    Process.demonitor(room.timer)
    room
  end

  cast Limit(messages :: Int) do |room|
    Process.limit(self(), messages)
    room
  end

  cast Sleep(ms :: Int) do |room|
    Timer.sleep(ms)
    room
  end

  call Now() :: Int do |room|
    (room, Timer.now_ms())
  end

  receive do |room|
    Log(text) -> %{room | log: room.log.append(text)}
    Gone(text) -> %{room | log: room.log.append("${text} gone")}
    Later(reply) -> %{room | waiting: room.waiting.append(reply)}
    Question(reply) ->
      send(reply, room.log.length())
      room
  end

  terminate do |_room|
    Sim.note("terminated", "")
  end
end

@sharded(role: "host", idle: 1000) service Visit do
  fn init(_id :: Int) = 0

  call Me() :: Pid<Int> do |count|
    (count, self())
  end

  receive do |count|
    n -> count + n
  end
end

actor listener() do
  while true do
    receive do
      Log(text) -> Sim.note("heard", text)
      _ -> ()
    end
  end
end

fn pid_of(id :: Int) = on_web(fn -> Lobby.me(id) end)

fn read(id :: Int) = on_web(fn -> Lobby.read(id) end)

test("the pid of a key works on every node after a move, and no monitor fires") do
  Sim.run(fn ->
    start(["a"])
    let pid = pid_of(1)
    observe(pid)
    on_web(fn -> send(pid, Log("before")) end)
    assert_eq(on_web(fn -> Node.of(pid) end), "a@a:4370")
    replace("a", "b")
    for name in ["web", "b"] do
      assert_eq(
        Sim.on(name, fn -> (Lobby.me(1), Process.alive(pid), Node.of(pid)) end),
        Ok((pid, true, "b@b:4370"))
      )
      Sim.on(name, fn ->
        send(pid, Log(name))
        Process.ask(pid, Question)
      end).unwrap()
    end
    assert_eq(on_web(fn -> Process.ask(pid, Question) end), 3)
    assert_eq((read(1), notes("down")), (["before", "web", "b"], []))
  end)
end

test("Service.stop and Process.exit stop a key from another node, and its monitors get the reason") do
  Sim.run(fn ->
    start(["a"])
    let (first, second) = (pid_of(1), pid_of(2))
    observe(first)
    observe(second)
    replace("a", "b")
    on_web(fn -> Service.stop(first) end)
    await_notes("down", ["normal"])
    assert_eq(notes("terminated"), [""])
    on_web(fn -> Process.exit(second, "banned") end)
    await_notes("down", ["normal", "banned"])
    assert_eq(
      on_web(fn -> (Process.alive(first), Process.alive(second), Lobby.keys()) end),
      (false, false, [])
    )
  end)
end

test("a key that starts again has another pid, and the old pid neither starts nor reaches it") do
  Sim.run(fn ->
    start(["a"])
    let old = pid_of(1)
    on_web(fn ->
      Service.stop(old)
      send(old, Log("stopped"))
    end)
    assert_eq(
      on_web(fn -> Service.attempt(fn -> Process.ask(old, Question) end) end),
      Err(NoProcess)
    )
    assert_eq(on_web(Lobby.keys), [])
    let new = pid_of(1)
    assert_ne(new, old)
    for name in ["web", "a"] do
      Sim.on(name, fn ->
        send(old, Log("stale"))
        Process.exit(old, "stale")
        Service.stop(old)
      end).unwrap()
      assert_eq(Sim.on(name, fn -> (Process.alive(old), Process.alive(new)) end), Ok((false, true)))
    end
    observe(old)
    await_notes("down", ["noproc"])
    assert_eq(read(1), [])
  end)
end

test("a message to the pid is not a request for idle") do
  Sim.run(fn ->
    let pid = Visit.me(1)
    for _ in 0..25 do
      send(pid, 1)
      Timer.sleep(100)
    end
    assert_eq(Visit.keys(), [])
  end)
end

test("a stop of the pid that arrives during a move stops the key") do
  Sim.run(fn ->
    start(["a"])
    let pid = pid_of(1)
    observe(pid)
    on_web(fn -> Lobby.sleep(1, 2000) end)
    let stop = Job.async(fn -> replace("a", "b") end)
    Timer.sleep(1000)
    on_web(fn -> Service.stop(pid) end)
    Job.await(stop).unwrap()
    await_notes("down", ["normal"])
    assert_eq((on_web(Lobby.keys), notes("terminated")), ([], [""]))
  end)
end

test("the timers of a key move with it, whichever process they send to") do
  Sim.run(fn ->
    start(["a"])
    let (own, other, ticked) = (pid_of(1), pid_of(2), pid_of(3))
    on_web(fn ->
      let process = spawn(listener)
      for n in 0..20 do
        Lobby.remind(1, process, 3000 + 10 * n, "${n}")
      end
      Lobby.remind(1, own, 3000, "own")
      Lobby.remind(1, other, 3000, "other")
      Lobby.remind(1, process, 3000, "cancelled")
      Lobby.repeat(4, ticked, 400)
    end)
    replace("a", "b")
    assert(on_web(fn -> Lobby.cancel(1) end))
    await_notes("heard", (0..20).to_list().map(String.from))
    assert(on_web(fn -> Lobby.cancel(4) end))
    let ticks = read(3).length()
    Timer.sleep(1000)
    assert_eq((read(1), read(2), read(3).length()), (["own"], ["other"], ticks))
    assert(ticks == 7 or ticks == 8)
  end)
end

test("a timer that moves does not also fire on the node that keeps running") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      let process = spawn(listener)
      for id in 0..12 do
        Lobby.remind(id, process, 900, "once")
      end
    end)
    host("b")
    Timer.sleep(1500)
    assert_eq(notes("heard").length(), 12)
  end)
end

test("the monitors, the mailbox limit and the clock of a key move with it") do
  Sim.run(fn ->
    start(["a"])
    let followed = pid_of(2)
    let before = on_web(fn ->
      Lobby.follow(1, followed)
      Lobby.follow(3, followed)
      Lobby.follow_key(4, 2)
      Lobby.limit(5, 2)
      Lobby.now(1)
    end)
    replace("a", "b")
    let limited = pid_of(5)
    on_web(fn ->
      assert(Lobby.now(1) >= before + 500)
      Lobby.unfollow(3)
      Lobby.sleep(5, 100)
      Timer.sleep(50)
      Service.stop(followed)
      for text in ["1", "2", "3"] do
        send(limited, Log(text))
      end
      Timer.sleep(200)
    end)
    assert_eq([1, 3, 4, 5].map(read), [["followed gone"], [], ["key gone"], ["1", "2"]])
  end)
end

test("a call that awaits a later reply stays open through two moves") do
  Sim.run(fn ->
    start(["a"])
    let waiting = begin(fn -> Lobby.wait(1, timeout: 60000) end)
    let polling = begin(fn -> Lobby.poll(2, 3000, timeout: 60000) end)
    replace("a", "b")
    replace("b", "c")
    assert_eq(on_web(fn -> Lobby.alive(1) end), [true])
    on_web(fn -> Lobby.answer(1, "paired") end)
    assert_eq((outcome(waiting), outcome(polling)), (Ok("paired"), Ok("late")))
    assert_eq(on_web(fn -> Lobby.alive(1) end), [false])
  end)
end

test("an ask stays open when its key moves, and fails when the key stops or at its timeout") do
  Sim.run(fn ->
    start(["a"])
    let pids = [0, 1, 2].map(pid_of)
    let asks = [(0, 60000), (1, 60000), (2, 2000)].map(fn ((id, ms)) ->
      begin(fn -> Process.ask(pids[id], Later, timeout: ms) end)
    end)
    replace("a", "b")
    on_web(fn ->
      Lobby.answer(0, "paired")
      Service.stop(pids[1])
    end)
    assert_eq(asks.map(outcome), [Ok("paired"), Err(Crashed("normal")), Err(Timeout)])
  end)
end

test("a caller and a monitor on the node that a key leaves follow the key") do
  Sim.run(fn ->
    start(["a"])
    let ids = (0..6).to_list()
    let calls = Job.async(fn ->
      Sim.on("a", fn ->
        for id in ids do
          spawn(observer, Lobby.me(id))
        end
        Job.map(ids, fn id -> Lobby.wait(id, timeout: 60000) end).uniq()
      end)
    end)
    Timer.sleep(100)
    host("b")
    Timer.sleep(1000)
    assert_eq(
      (Sim.on("b", fn -> ids.map(Lobby.me).map(Node.of).uniq().length() end), notes("down")),
      (Ok(2), [])
    )
    on_web(fn ->
      for id in ids do
        Lobby.answer(id, "paired")
        Service.stop(Lobby.me(id))
      end
    end)
    assert_eq(outcome(calls), Ok([Ok("paired")]))
    await_notes("down", ids.map(fn _ -> "normal" end))
  end)
end

test("a call that a full mailbox refuses fails at once, and the key can still move") do
  Sim.run(fn ->
    start(["a"])
    let pid = pid_of(1)
    let refused = on_web(fn ->
      Lobby.limit(1, 1)
      Lobby.read(1)
      Lobby.sleep(1, 1500)
      Timer.sleep(50)
      send(pid, Log("queued"))
      Service.attempt(fn -> Lobby.read(1, timeout: 100) end)
    end)
    assert_eq(refused, Err(Overloaded))
    replace("a", "b")
    assert_eq(read(1), ["queued"])
  end)
end

test("any node can answer through the reply address of a key's call") do
  Sim.run(fn ->
    start(["a"])
    for name in ["web", "a"] do
      let waiting = begin(fn -> Lobby.wait(1) end)
      Sim.on(name, fn -> send(Lobby.waiting(1).reverse().head(), name) end).unwrap()
      assert_eq(outcome(waiting), Ok(name))
    end
  end)
end

test("the monitor of a reply address fires when the call times out after a move") do
  Sim.run(fn ->
    start(["a"])
    let waiting = begin(fn -> Lobby.watched(1, timeout: 2000) end)
    replace("a", "b")
    assert_eq(read(1), [])
    assert_eq(outcome(waiting), Err(Timeout))
    Timer.sleep(100)
    assert_eq(on_web(fn -> (Lobby.read(1), Lobby.alive(1)) end), (["caller gone"], [false]))
  end)
end

test("the reply address of a call that has timed out in the mailbox is dead") do
  Sim.run(fn ->
    start(["a"])
    for (name, id) in [("web", 1), ("a", 2)] do
      let alive = Sim.on(name, fn ->
        Lobby.sleep(id, 200)
        assert_eq(Service.attempt(fn -> Lobby.watched(id, timeout: 100) end), Err(Timeout))
        (Lobby.alive(id), Lobby.read(id))
      end)
      assert_eq(alive, Ok(([false], ["caller gone"])))
    end
  end)
end

test("an open call fails when its key stops or loses its state after a move") do
  Sim.run(fn ->
    start(["a"])
    let calls = [1, 2, 3].map(fn id -> begin(fn -> Lobby.wait(id, timeout: 60000) end) end)
    replace("a", "b")
    on_web(fn ->
      Service.stop(Lobby.me(1))
      Process.exit(Lobby.me(2), "banned")
    end)
    Timer.sleep(100)
    Sim.crash("b")
    assert_eq(calls.map(outcome), [
      Err(Crashed("normal")),
      Err(Crashed("banned")),
      Err(NoConnection)
    ])
  end)
end

test("an open call survives the crash of a node that its key has left") do
  Sim.run(fn ->
    start(["a"])
    let ids = (0..8).to_list()
    let calls = ids.map(fn id -> begin(fn -> Lobby.wait(id, timeout: 60000) end) end)
    host("b")
    Timer.sleep(1000)
    let moved = on_web(fn -> ids.filter(fn id -> Node.of(Lobby.me(id)) == "b@b:4370" end) end)
    Sim.crash("a")
    Timer.sleep(100)
    on_web(fn -> moved.map(fn id -> Lobby.answer(id, "paired") end) end)
    assert_eq(moved.map(fn id -> outcome(calls[id]) end).uniq(), [Ok("paired")])
  end)
end

@sharded(role: "host", idle: 1000) service Queue do
  fn init(_id :: Int) = 0

  call Wait() :: Int do |count, _reply|
    count
  end

  call Delayed(ms :: Int) :: Int do |count, reply|
    Timer.send_after(reply, ms, 7)
    count
  end
end

# An open call keeps its key from stopping, which shows whether the key's node has closed it.
test("a call that has timed out, was answered or has lost its caller is closed on its key's node") do
  Sim.run(fn ->
    start(["a"])
    begin(fn -> Queue.wait(0, timeout: 60000) end)
    on_web(fn ->
      assert_eq(Service.attempt(fn -> Queue.wait(1, timeout: 100) end), Err(Timeout))
      assert_eq(Queue.delayed(2, 100), 7)
      let caller = spawn(fn -> Queue.wait(3, timeout: 60000) end)
      Timer.sleep(100)
      Process.exit(caller, "kill")
    end)
    let local = Sim.on("a", fn -> Service.attempt(fn -> Queue.wait(4, timeout: 100) end) end)
    assert_eq(local, Ok(Err(Timeout)))
    Timer.sleep(2500)
    assert_eq(on_web(Queue.keys), [0])
  end)
end

test("the last host moves its keys to a node that has only just connected") do
  Sim.run(fn ->
    host("a")
    let pid = Sim.on("a", fn -> Lobby.me(1) end).unwrap()
    Timer.sleep(1000)
    Sim.start("b", host_settings(), fn -> Timer.sleep(60000) end)
    Sim.on("b", Node.start_from_env).unwrap().unwrap()
    Sim.stop("a")
    assert_eq(Sim.on("b", fn -> Lobby.me(1) end), Ok(pid))
  end)
end
