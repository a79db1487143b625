# Panics in the handlers of a key, and the interruption of handlers when a node stops.

from Machines import begin, duration, host, notes, observe, on_web, outcome, start

@sharded(role: "host") service Room do
  fn init(id :: Int) do
    if id == -1 do
      Timer.sleep(100)
      panic("broken init")
    end
    if id == -2 do
      Timer.sleep(1000000)
    end
    0
  end

  call Add(n :: Int) :: Int do |count|
    (count + n, count + n)
  end

  call Me() :: Pid<Int> do |count|
    (count, self())
  end

  call Fail() :: Int do |_count|
    panic("broken call")
  end

  call FailLater() :: Int do |_count, _reply|
    panic("broken later reply")
  end

  cast Drop() do |_count|
    panic("broken cast")
  end

  call Delayed(ms :: Int) :: Int do |count, reply|
    Timer.send_after(reply, ms, 7)
    count
  end

  cast Act(other :: Int) do |_count|
    let me = self()
    send(me, 1)
    Timer.send_after(me, 100, 10)
    Room.push(other, 1000)
    spawn(fn -> send(me, 100) end)
    Room.push(other, 10000)
    panic("broken after its effects")
  end

  cast Push(n :: Int) do |count|
    count + n
  end

  call Slow(ms :: Int) :: Int do |count|
    Timer.sleep(ms)
    (count + 100, count + 100)
  end

  call Relay(other :: Int) :: Int do |count|
    (count + 100, Room.delayed(other, 1000000, timeout: 1000000))
  end

  receive do |count|
    0 -> panic("broken arm")
    n -> count + n
  end
end

fn attempt(function) = on_web(fn -> Service.attempt(function) end)

test("a panic in a call, a cast or a receive arm keeps the state, the pid and other open calls") do
  Sim.run(fn ->
    Sim.allow_panic("broken")
    start(["a"])
    let pid = on_web(fn -> Room.me(1) end)
    observe(pid)
    on_web(fn -> Room.add(1, 5) end)
    let open = begin(fn -> Room.delayed(1, 1000) end)
    assert_eq(attempt(fn -> Room.fail(1) end), Err(Crashed("broken call")))
    assert_eq(attempt(fn -> Room.fail_later(1) end), Err(Crashed("broken later reply")))
    on_web(fn ->
      Room.drop(1)
      send(pid, 0)
      send(pid, 1)
    end)
    assert_eq(on_web(fn -> (Room.add(1, 0), Room.me(1)) end), (6, pid))
    assert_eq((outcome(open), notes("down")), (Ok(7), []))
  end)
end

test("a panic undoes only the effects that follow the last spawn") do
  Sim.run(fn ->
    Sim.allow_panic("broken")
    Room.act(1, 2)
    Timer.sleep(200)
    assert_eq((Room.add(1, 0), Room.add(2, 0)), (111, 1000))
  end)
end

test("a panic in init fails the queued calls") do
  Sim.run(fn ->
    Sim.allow_panic("broken init")
    let add = fn n -> Service.attempt(fn -> Room.add(-1, n) end) end
    let ms = duration(fn ->
      let refusal = Refused("`init` has panicked: broken init")
      assert_eq(Job.map([1, 2, 3], add).uniq(), [Ok(Err(refusal))])
    end)
    assert_eq((ms < 200, Room.keys()), (true, []))
  end)
end

test("a stopping node interrupts handlers at 60 % of its timeout, and their keys keep the state") do
  Sim.run(fn ->
    Sim.start(
      "a",
      %{"MESH_NODE_ROLES" => "host", "MESH_SHUTDOWN_TIMEOUT_MS" => "5000"},
      Node.start_from_env
    )
    start([])
    on_web(fn -> [1, 2, 3].map(fn id -> Room.add(id, 5) end) end)
    let in_time = begin(fn -> Room.slow(1, 3500, timeout: 60000) end)
    let stuck = [
      begin(fn -> Room.slow(2, 1000000, timeout: 60000) end),
      begin(fn -> Room.relay(3, 4, timeout: 60000) end),
      begin(fn -> Room.add(-2, 1, timeout: 60000) end)
    ]
    let queued = begin(fn -> Room.add(2, 1, timeout: 60000) end)
    host("b")
    Timer.sleep(500)
    assert_eq(duration(fn -> Sim.stop("a") end) / 500, 6)
    assert_eq(stuck.map(outcome).uniq(), [
      Err(Crashed("interrupted, because the node is stopping"))
    ])
    assert_eq((outcome(in_time), outcome(queued)), (Ok(105), Ok(6)))
    assert_eq(on_web(fn -> [1, 2, 3].map(fn id -> Room.add(id, 0) end) end), [105, 6, 5])
  end)
end
