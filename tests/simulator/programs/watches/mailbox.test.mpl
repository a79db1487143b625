# The rules that need no cluster. The simulation only provides the clock.

from Boards import Board, Event
from Machines import count_watcher, metric, on, start

fn alone(function) = Sim.run(fn ->
  start(["a"])
  on("a", function)
end)

fn unread() -> List<Event> do
  receive do
    event -> event :: unread()
    after 1000 -> []
  end
end

fn failure_of(function) = "${Job.await(Job.async(function))}"

test("a subscriber gets the current value, and then only values that differ") do
  alone(fn ->
    Board.add(1, 4)
    Watch.subscribe(Board.share(1, 2), Counted)
    assert_eq(unread(), [Counted(2)])
    Board.add(1, 1)
    assert_eq(unread(), [])
    Board.add(1, 1)
    assert_eq(unread(), [Counted(3)])
  end)
end

test("a mailbox has only the last value, which even a full one accepts") do
  alone(fn ->
    Process.limit(self(), 1)
    send(self(), Other(0))
    Watch.subscribe(Board.share(1, 1), Counted)
    for _ in 0..5 do
      Timer.sleep(100)
      Board.add(1, 1)
    end
    Timer.sleep(100)
    assert_eq(unread(), [Other(0), Counted(5)])
  end)
end

test("an unread value disappears if the watch returns to the value that was read") do
  alone(fn ->
    Watch.subscribe(Board.share(1, 1), Counted)
    assert_eq(unread(), [Counted(0)])
    for n in [1, -1] do
      Board.add(1, n)
      Timer.sleep(100)
    end
    assert_eq(unread(), [])
  end)
end

test("a selective receive sees the successor of a value that it has skipped") do
  alone(fn ->
    Watch.subscribe(Board.share(1, 1), Counted)
    Job.async(fn ->
      for _ in 0..3 do
        Timer.sleep(100)
        Board.add(1, 1)
      end
    end)
    let has_arrived = receive do
      Counted(3) -> true
      after 1000 -> false
    end
    assert_eq((has_arrived, unread()), (true, []))
  end)
end

test("a new subscriber does not get the older value that its node has") do
  alone(fn ->
    spawn(count_watcher, "earlier", 1, 1)
    for n in 1..20 do
      Timer.sleep(100)
      Board.bump(1)
      Watch.subscribe(Board.share(1, 1), Counted)
      let first = receive do
        event -> event
      end
      assert_eq(first, Counted(n))
      Watch.unsubscribe(Board.share(1, 1))
    end
  end)
end

test("unsubscribe discards the unread value") do
  alone(fn ->
    Watch.subscribe(Board.share(1, 1), Counted)
    Timer.sleep(100)
    Watch.unsubscribe(Board.share(1, 1))
    Board.add(1, 1)
    assert_eq(unread(), [])
  end)
end

test("subscribing again replaces the wrapper and the presence") do
  alone(fn ->
    Watch.subscribe(Board.names(1, 0, as: "ann"), Listed)
    Timer.sleep(100)
    Watch.subscribe(Board.names(1, 0, as: "bob"), fn names -> Listed(names.append("!")) end)
    assert_eq(unread(), [Listed(["bob", "!"])])
  end)
end

test("subscribing again leaves an unread value in its place") do
  alone(fn ->
    let subscribe = fn offset ->
      Watch.subscribe(Board.share(1, 1), Counted)
      Watch.subscribe(Board.share(2, 1), fn n -> Counted(n + offset) end)
      Timer.sleep(100)
    end
    subscribe(1000)
    send(self(), Other(0))
    subscribe(1000)
    assert_eq(unread().drop(2), [Other(0)])
    subscribe(1000)
    subscribe(2000)
    assert_eq(unread(), [Counted(0), Counted(2000)])
  end)
end

test("subscribing again sends even the value that was read last") do
  alone(fn ->
    Watch.subscribe(Board.share(1, 1), Counted)
    assert_eq(unread(), [Counted(0)])
    for n in [1, -1] do
      Board.add(1, n)
      Timer.sleep(100)
      if n == 1 do
        Watch.subscribe(Board.share(1, 1), Counted)
      end
    end
    assert_eq(unread(), [Counted(0)])
  end)
end

test("get sees the caller's earlier casts, and has no presence") do
  alone(fn ->
    for n in 1..4 do
      Board.bump(1)
      assert_eq(Watch.get(Board.share(1, 1)), n)
    end
    assert_eq(Watch.get(Board.names(1, 0, as: "ann")), [])
    Watch.subscribe(Board.names(1, 1, as: "bob"), Listed)
    unread()
    assert_eq(Watch.get(Board.names(1, 0)), ["bob"])
  end)
end

test("a deleted key starts again for its watchers") do
  alone(fn ->
    Watch.subscribe(Board.share(1, 1), Counted)
    for _ in 0..12 do
      Board.add(1, 7)
      assert_eq(unread().last(), Counted(7))
      Board.forget(1)
      assert_eq(unread(), [Counted(0)])
    end
  end)
end

test("a panic in the body crashes only the watchers with those arguments") do
  Sim.run(fn ->
    Sim.allow_panic("division by zero")
    start(["a"])
    on("a", fn ->
      Watch.subscribe(Board.share(1, 1), Counted)
      let failure = failure_of(fn ->
        Process.trap_exit(true)
        Watch.subscribe(Board.share(1, 0), Counted)
        unread()
      end)
      assert(failure.contains("Board.share has failed: division by zero"))
      let result = Service.attempt(fn -> Watch.get(Board.share(1, 0)) end)
      assert_eq(result, Err(Crashed("division by zero")))
      assert_eq((Board.add(1, 1), unread().last()), (1, Counted(1)))
    end)
  end)
end

test("a body that has panicked runs again only for another state") do
  Sim.run(fn ->
    Sim.allow_panic("division by zero")
    start(["a"])
    let first_value = fn ->
      failure_of(fn ->
        Watch.subscribe(Board.ratio(1), Counted)
        unread()
      end)
    end
    on("a", fn ->
      Board.add(1, 5)
      for _ in 0..5 do
        assert(first_value().contains("Board.ratio has failed: division by zero"))
      end
    end)
    assert_eq(metric(["a"], "mesh_watch_evaluations_total"), 1)
    on("a", fn ->
      Board.add(1, 1)
      assert_eq(first_value(), "Ok([Counted(-100)])")
    end)
  end)
end

test("a panic in the wrapper crashes the subscriber") do
  Sim.run(fn ->
    Sim.allow_panic("bad wrapper")
    start(["a"])
    let failure = on("a", fn ->
      failure_of(fn ->
        Watch.subscribe(Board.share(1, 1), fn _ -> panic("bad wrapper") end)
        unread()
      end)
    end)
    assert(failure.contains("bad wrapper"))
  end)
end

test("a value that grows above 4 MiB counts as a panic") do
  Sim.run(fn ->
    Sim.allow_panic("the limit is 4194304")
    start(["a"])
    let failure = on("a", fn ->
      failure_of(fn ->
        Board.write(1, "x".repeat(900000))
        Watch.subscribe(Board.copies(1), fn copies -> Counted(copies.length()) end)
        for n in 1..6 do
          Board.add(1, 1)
          Sim.note("copies", "${unread()}")
        end
      end)
    end)
    assert(failure.contains("the value of Boards.Board.copies would take 4500"))
    assert_eq(Sim.history("copies").length(), 4)
  end)
end

test("a presence that is too large panics in its subscriber") do
  Sim.run(fn ->
    Sim.allow_panic("presence")
    start(["a"])
    on("a", fn ->
      let subscribe = fn salt, size ->
        Watch.subscribe(Board.names(1, salt, as: "x".repeat(size)), fn _ -> Other(0) end)
      end
      assert(failure_of(fn -> subscribe(0, 5000) end).contains("the limit is 4096"))
      let failure = failure_of(fn -> (0..200).to_list().map(fn n -> subscribe(n, 4000) end) end)
      assert(failure.contains("Pass a smaller value as `as:`"))
    end)
  end)
end

test("a subscriber waits while init panics") do
  Sim.run(fn ->
    Sim.allow_panic("cursed")
    start(["a"])
    on("a", fn ->
      Watch.subscribe(Board.share(666, 1), Counted)
      Timer.sleep(2000)
      assert_eq(unread(), [])
      assert(Service.attempt(fn -> Watch.get(Board.share(666, 1)) end).is_err())
    end)
  end)
end
