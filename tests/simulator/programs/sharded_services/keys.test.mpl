from Cells import Blob, Cell, Lazy, Visit, all_cells
from Machines import host, host_settings, idler, notes, on_web, replace, start

fn add(key :: Int, n :: Int) = on_web(fn -> Cell.add(key, n) end)

fn add_to_all(n :: Int) = on_web(fn -> (0..12).to_list().map(fn key -> Cell.add(key, n) end) end)

fn watch(key :: Int) = on_web(fn ->
  spawn(fn ->
    Cell.monitor(key, "lost ${key}")
    receive do
      text -> Sim.note("monitor", text)
    end
  end)
  Timer.sleep(100)
end)

test("timers, monitors and groups move, and terminate does not run") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Process.register("idler", spawn(idler))
      Cell.equip(1, Process.whereis("idler"))
      Cell.follow(1, 2)
    end)
    watch(1)
    replace("a", "b")
    assert(on_web(fn -> Cell.cancel(1) end))
    on_web(fn -> send(Process.whereis("idler"), :stop) end)
    Timer.sleep(3000)
    assert_eq(add(1, 0), 110)
    assert_eq(Sim.on("b", fn -> Group.local(all_cells()).length() end), Ok(1))
    assert_eq((notes("terminated"), notes("monitor")), ([], []))
    on_web(fn -> Cell.quit(2) end)
    Sim.eventually("the monitor of a key fires", 1000, fn -> add(1, 0) == 10110 end)
    on_web(fn -> Cell.quit(1) end)
    Sim.eventually("the monitor fires", 1000, fn -> notes("monitor") == ["lost 1"] end)
  end)
end

test("the mailbox moves, and a busy key delays only itself") do
  Sim.run(fn ->
    start(["a"])
    add_to_all(1)
    on_web(fn ->
      Cell.remind(99, 9000)
      Timer.sleep(100)
      Cell.push(99, 1)
    end)
    let stop = Job.async(fn -> replace("a", "b") end)
    Timer.sleep(1500)
    assert_eq(on_web(fn -> (0..12).to_list().map(Cell.home).uniq() end), ["b@b:4370"])
    assert_eq(add_to_all(0).uniq(), [1])
    assert_eq(on_web(fn -> Cell.keys().length() end), 13)
    on_web(fn -> Cell.push(99, 2) end)
    assert_eq(on_web(fn -> Cell.add(99, 0, timeout: 20000) end), 1012)
    assert_eq(Job.await(stop), Ok(()))
  end)
end

test("a key that never finishes its handler moves with its state and its mailbox") do
  Sim.run(fn ->
    start(["a"])
    add_to_all(1)
    add(99, 5)
    watch(99)
    on_web(fn ->
      Cell.remind(99, 1000000)
      Timer.sleep(100)
      Cell.push(99, 7)
    end)
    replace("a", "b")
    assert_eq((add_to_all(0).uniq(), add(99, 0)), ([1], 157))
    assert_eq(notes("monitor"), [])
  end)
end

test("a state as large as a message moves, with its ids") do
  Sim.run(fn ->
    start(["a"])
    let size = 64 * 1024 * 1024
    let small = (0..10).to_list().map(fn n -> "${n}" end)
    on_web(fn -> Blob.grow("large", size, id: "x") end)
    on_web(fn -> small.map(fn key -> Blob.grow(key, 70000) end) end)
    host("b")
    Timer.sleep(5000)
    Sim.stop("a")
    assert_eq(on_web(fn -> small.map(fn key -> Blob.grow(key, 0) end).uniq() end), [70000])
    assert_eq(
      on_web(fn -> (Blob.grow("large", size, id: "x"), Blob.grow("large", 0)) end),
      (size, size)
    )
  end)
end

test("a key whose state is too large to send starts again") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> (Blob.grow("large", 7), Blob.fill("large", 1000001), Blob.grow("small", 5)) end)
    replace("a", "b")
    assert_eq(on_web(fn -> (Blob.grow("large", 0), Blob.grow("small", 0)) end), (0, 5))
  end)
end

test("a key that cannot move within the shutdown timeout loses its state") do
  Sim.run(fn ->
    Sim.start("a", host_settings().put("MESH_SHUTDOWN_TIMEOUT_MS", "1000"), Node.start_from_env)
    start(["b"])
    let homes = on_web(fn -> (0..12).to_list().map(Cell.home) end)
    add_to_all(1)
    Sim.pause("b")
    Sim.stop("a")
    Sim.resume("b")
    Timer.sleep(1000)
    assert_eq(
      add_to_all(0).map(fn count -> count == 1 end),
      homes.map(fn home -> home == "b@b:4370" end)
    )
  end)
end

test("requests behind a stop reach the next process") do
  Sim.run(fn ->
    Sim.allow_panic("a negative key")
    start(["a"])
    let count = on_web(fn ->
      Cell.add(1, 5)
      Cell.remind(1, 50)
      Cell.quit(1)
      Cell.push(1, 1)
      Cell.push(1, 2)
      Cell.add(1, 0)
    end)
    assert_eq(count, 12)
    assert_eq(
      on_web(fn -> Service.attempt(fn -> Cell.add(-1, 0) end) end),
      Err(Refused("`init` has panicked: a negative key"))
    )
    assert(on_web(fn -> Cell.itself(3, 3) end))
    assert_eq(on_web(Cell.keys), [1, 3])
  end)
end

test("a key stops after one to two periods without a request") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Visit.next("busy") end)
    for expected in 1..5 do
      assert_eq(on_web(fn -> Visit.next("ann") end), expected)
      Timer.sleep(900)
    end
    Timer.sleep(1400)
    assert_eq(on_web(Visit.keys), [])
  end)
end

test("calls fail without a host, and when their host is lost") do
  Sim.run(fn ->
    start([])
    assert_eq(on_web(fn -> Service.attempt(fn -> Cell.add(1, 1) end) end), Err(NoProcess))
    host("a")
    Timer.sleep(1000)
    watch(1)
    let pending = Job.async(fn ->
      on_web(fn -> Service.attempt(fn -> Cell.slow(1, 4000) end) end)
    end)
    Timer.sleep(100)
    Sim.crash("a")
    assert_eq(Job.await(pending), Ok(Err(NoConnection)))
    Sim.eventually("the monitor fires", 3000, fn -> notes("monitor") == ["lost 1"] end)
  end)
end

test("a reset connection restarts no key and fires no monitor") do
  Sim.run(fn ->
    start(["a", "b"])
    add_to_all(1)
    for key in 0..4 do
      watch(key)
    end
    Sim.reset("b")
    Timer.sleep(3000)
    assert_eq((add_to_all(0).uniq(), notes("monitor")), ([1], []))
  end)
end

test("a graceful stop outlasts a node that hangs") do
  Sim.run(fn ->
    start(["a", "b", "c"])
    let homes = on_web(fn -> (0..12).to_list().map(Cell.home) end)
    add_to_all(1)
    Sim.pause("c")
    Sim.stop("a")
    let kept = add_to_all(0).map(fn count -> count == 1 end)
    assert_eq(kept, homes.map(fn home -> home != "c@c:4370" end))
  end)
end

test("keys move when their node stops without its program, which then runs its own keys") do
  Sim.run(fn ->
    start(["a", "b"])
    add_to_all(1)
    let local = Sim.on("a", fn ->
      Node.stop()
      Cell.add(1, 7)
    end)
    assert_eq((local, add_to_all(0).uniq()), (Ok(7), [1]))
  end)
end

test("a node takes keys only when it is ready") do
  Sim.run(fn ->
    start(["a"])
    Sim.start("b", %{"MESH_NODE_ROLES" => "host"}, fn ->
      Node.start_from_env().unwrap()
      Timer.sleep(3000)
    end)
    let homes = fn -> on_web(fn -> (0..12).to_list().map(Cell.home).uniq().length() end) end
    Timer.sleep(2000)
    assert_eq(homes(), 1)
    Sim.eventually("b has keys", 3000, fn -> homes() == 2 end)
  end)
end

test("a cast from init that stops its key does not restart the key forever") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> [Lazy.load(1), Lazy.load(1)] end)
    Timer.sleep(1000)
    assert(notes("started").length() <= 2)
    assert_eq(on_web(Lazy.keys), [])
  end)
end

test("the keys can be listed while a host stops") do
  Sim.run(fn ->
    start(["a", "b"])
    add_to_all(1)
    Sim.delay("a", 20)
    let counts = Job.async(fn ->
      on_web(fn -> (0..30).to_list().map(fn _ -> Cell.keys().length() end).uniq() end)
    end)
    Sim.stop("a")
    assert_eq(Job.await(counts), Ok([12]))
  end)
end

test("the stop of a node fails the remote calls of a stuck key, but not a local later reply") do
  Sim.run(fn ->
    start(["a"])
    let remote = Job.async(fn ->
      on_web(fn -> Service.attempt(fn -> Cell.slow(1, 1000000, timeout: 60000) end) end)
    end)
    Timer.sleep(100)
    host("b")
    Timer.sleep(500)
    assert_eq(Sim.on("a", Node.stop), Ok(0))
    assert_eq(Job.await(remote), Ok(Err(Crashed("interrupted, because the node is stopping"))))
    let local = Sim.on("b", fn ->
      let later = Job.async(fn -> Cell.delayed(2, 500) end)
      Timer.sleep(100)
      Node.stop()
      Job.await(later)
    end)
    assert_eq(local, Ok(Ok(7)))
  end)
end

test("every key terminates when all hosts stop") do
  Sim.run(fn ->
    start(["a", "b"])
    add_to_all(1)
    let first = Job.async(fn -> Sim.stop("a") end)
    Timer.sleep(Random.int(0..8))
    Sim.stop("b")
    assert_eq((Job.await(first), notes("terminated").length()), (Ok(()), 12))
  end)
end

test("the keys of several services terminate together") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> (0..12).to_list().map(fn key -> Cell.add(key, Visit.next("${key}")) end) end)
    let started = Timer.now_ms()
    Sim.stop("a")
    assert_eq((notes("terminated").length(), Timer.now_ms() - started < 1000), (24, true))
  end)
end

test("a node that casts just after its start delivers the cast before it stops") do
  Sim.run(fn ->
    start(["a"])
    Sim.start("job", fn ->
      Node.start_from_env().unwrap()
      Cell.push(1, 7)
      Node.stop()
    end)
    Sim.eventually("the cast has run", 3000, fn -> add(1, 0) == 7 end)
  end)
end

test("a long backlog keeps its order across restarts") do
  Sim.run(fn ->
    start(["a"])
    let count = on_web(fn ->
      Cell.remind(1, 100)
      for n in 0..40 do
        Cell.push(1, n)
        Cell.quit(1)
      end
      for _ in 0..50 do
        Cell.push(1, 0)
      end
      Cell.add(1, 3)
    end)
    assert_eq((count, notes("terminated").drop(1)), (3, (1..40).to_list().map(String.from)))
  end)
end

test("a call with a key that is too long can be caught") do
  let result = Service.attempt(fn -> Blob.grow(String.repeat("x", 5000), 1) end)
  let reason = "invalid key of a sharded service: it has 5000 bytes, and the limit is 4096"
  assert_eq(result, Err(Refused(reason)))
end

test("a stopping host waits for a successor whose connection was reset") do
  Sim.run(fn ->
    start(["a", "b"])
    add_to_all(1)
    Sim.reset("a", "b")
    Timer.sleep(1)
    Sim.stop("b")
    assert_eq(add_to_all(0).uniq(), [1])
  end)
end
