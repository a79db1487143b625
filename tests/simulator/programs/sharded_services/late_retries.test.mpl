# A key remembers every id for five minutes. `options.test.mpl` has the other rules for ids.

from Machines import host, metric, notes, on_web, outcome, replace, start

@sharded(role: "host") service Tally do
  fn init(_id :: Int) = 0

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end

  call Count() :: Int do |count|
    (count, count)
  end

  cast Add(n :: Int) do |count|
    count + n
  end

  cast Sleep(ms :: Int) do |count|
    Timer.sleep(ms)
    count
  end
end

@sharded(role: "host", idle: 10000) service Session do
  fn init(_id :: Int) = 0

  call Pay(text :: String) :: Int do |count|
    Sim.note("paid", text)
    (count + 1, count + 1)
  end

  call Close() :: Int do |count|
    Sim.note("paid", "closed")
    Service.delete()
    (count, count)
  end

  cast Touch() do |count|
    count + 1
  end
end

# Each of these ids takes 554 bytes, so 15,142 of them fill a key.
fn long_id(n :: Int) = "${100000 + n}" <> "x".repeat(506)

fn fill(numbers :: Range) = Sim.on("a", fn ->
  for n in numbers do
    Tally.add(1, 0, id: long_id(n))
  end
  Tally.count(1, timeout: 60000)
end).unwrap()

fn next(id :: String) = on_web(fn -> Service.attempt(fn -> Tally.next(1, id: id) end) end)

test("a key remembers all ids of five minutes and the last 1,000, and their ages move with it") do
  Sim.run(fn ->
    start(["a"])
    assert_eq(next("first"), Ok(1))
    fill(0..1100)
    assert_eq(next("last"), Ok(2))
    Timer.sleep(140000)
    replace("a", "b")
    Timer.sleep(140000)
    replace("b", "c")
    assert_eq(next("first"), Ok(1))
    Timer.sleep(90000)
    assert_eq((next("first"), next("last")), (Ok(3), Ok(2)))
  end)
end

test("a full key refuses only new ids, also after a move, and a client's casts wait for room") do
  Sim.run(fn ->
    start(["a"])
    fill(0..10)
    Timer.sleep(100000)
    let started = Timer.now_ms()
    assert_eq(next("first"), Ok(1))
    fill(10..15142)
    replace("a", "b")
    assert_eq((next("new"), next("first")), (Err(Overloaded), Ok(1)))
    on_web(fn -> Tally.add(1, 10, id: "cast") end)
    assert_eq(on_web(fn -> (Tally.next(1), Tally.next(2, id: "new")) end), (2, 1))
    assert_eq(metric("b", "mesh_dead_letters_total{cause=\"key_refused\""), 1.0)
    # The key is busy when the casts arrive, and has room for only ten of them.
    Timer.sleep(started + 298000 - Timer.now_ms())
    on_web(fn -> Tally.sleep(1, 1000) end)
    Sim.start("client", %{"MESH_CONNECT" => "b:4370"}, fn ->
      Node.start_client_from_env().unwrap()
      for n in 20000..20020 do
        Tally.add(1, 1, id: long_id(n))
      end
      Timer.sleep(10000)
    end)
    Timer.sleep(10000)
    assert_eq(next("new"), Ok(23))
  end)
end

test("the young ids of an idle key outlive it, with or without a process") do
  Sim.run(fn ->
    start(["a"])
    let pay = fn key, text -> on_web(fn -> Session.pay(key, text, id: "x") end) end
    pay(1, "dormant")
    replace("a", "b")
    pay(2, "running")
    for _ in 0..2 do
      Timer.sleep(60000)
      assert_eq(on_web(Session.keys), [])
      assert_eq((pay(1, "dormant"), pay(2, "running")), (1, 1))
    end
    assert_eq(notes("paid"), ["dormant", "running"])
    Timer.sleep(400000)
    pay(2, "much later")
    assert_eq(notes("paid"), ["dormant", "running", "much later"])
  end)
end

test("a deleted key that has started again moves with its earlier ids") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Session.close(1, id: "x")
      Session.touch(1)
    end)
    replace("a", "b")
    assert_eq((on_web(fn -> Session.close(1, id: "x") end), notes("paid")), (0, ["closed"]))
  end)
end

fn close_all() = on_web(fn -> (0..30).to_list().map(fn key -> Session.close(key, id: "x") end) end)

test("the ids of deleted keys follow a join and a graceful stop, and start no key") do
  Sim.run(fn ->
    start(["a"])
    close_all()
    host("b")
    for _ in 0..200 do
      assert_eq(on_web(Session.keys), [])
    end
    Timer.sleep(1000)
    Sim.stop("a")
    assert_eq((on_web(Session.keys), metric("b", "mesh_sharded_lost_states_total")), ([], 0.0))
    Timer.sleep(400000)
    replace("b", "c")
    close_all()
    assert_eq(notes("paid").length(), 30)
  end)
end

test("a repetition waits for the ids of its deleted key while they move") do
  Sim.run(fn ->
    start(["a"])
    close_all()
    host("b")
    let stop = Job.async(fn ->
      Timer.sleep(300)
      Sim.stop("a")
    end)
    let started = Timer.now_ms()
    while Timer.now_ms() < started + 600 do
      close_all()
      Timer.sleep(5)
    end
    outcome(stop)
    assert_eq(notes("paid").length(), 30)
  end)
end

test("the ids of an idle key move, and keep their age") do
  Sim.run(fn ->
    start(["a"])
    let pay = fn key -> on_web(fn -> Session.pay(key, "${key}", id: "x") end) end
    [1, 2].map(pay)
    Timer.sleep(200000)
    replace("a", "b")
    pay(1)
    Timer.sleep(150000)
    replace("b", "c")
    pay(2)
    assert_eq(notes("paid"), ["1", "2", "2"])
  end)
end

@python("faults.cut_at_move") fn cut_at_move(source :: String, target :: String) -> ()

test("the ids of deleted keys survive a reset that loses their move or its confirmation") do
  for (source, target) in [("a", "b"), ("b", "a")] do
    Sim.run(fn ->
      start(["a", "b"])
      close_all()
      cut_at_move(source, target)
      let stop = Job.async(fn -> Sim.stop("a") end)
      Timer.sleep(200)
      Sim.reset("a", "b")
      Sim.heal()
      outcome(stop)
      close_all()
      assert_eq(notes("paid").length(), 30)
    end)
  end
end

test("the ids of deleted keys leave a stopping node although a third node hangs") do
  Sim.run(fn ->
    start(["a", "b", "c"])
    close_all()
    Sim.pause("c")
    Sim.stop("a")
    Sim.resume("c")
    Timer.sleep(5000)
    close_all()
    assert_eq(notes("paid").length(), 30)
  end)
end
