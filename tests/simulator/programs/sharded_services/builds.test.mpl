# Deployments of other builds, and the readiness of a new node. `builds.py` defines the builds.

from Machines import admin, await_notes, begin, duration, host, host_settings, is_ready, metric
from Machines import notes, observe, observer, on_web, outcome, replace, start
from Rooms import Cache, Game, Room, Visit, all_rooms

fn ids() = (0..12).to_list()

fn add_to_all(n :: Int) = on_web(fn ->
  ids().map(fn id -> Service.attempt(fn -> Room.add(id, n) end) end).uniq()
end)

fn set_all(n :: Int) = assert_eq(add_to_all(n), [Ok(n)])

fn deploy(name :: String, build) = Sim.start(name, host_settings(), build)

fn await_ready(name :: String) = Sim.eventually("${name} is ready", 30000, fn -> is_ready(name) end)

fn await_reason(name :: String, text :: String) do
  Sim.eventually("${name} reports: ${text}", 30000, fn -> admin(name, "readyz").contains(text) end)
end

fn rooms_on(name :: String) = metric(name, "mesh_sharded_keys{definition=\"Rooms.Room\"")

fn blocked_on(name :: String) = metric(name, "mesh_sharded_blocked_keys{")

# Replace the host `old` although the new one is not ready, so that it must keep the keys.
fn force(old :: String, new :: String, build) do
  deploy(new, build)
  Timer.sleep(500)
  Sim.stop(old)
end

fn is_blocked(result) = "${result}".contains("is blocked, because this build cannot read its state")

test("a new node is ready only when it has its share") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    on_web(fn -> ids().map(fn id -> Room.sleep(id, 3000) end) end)
    host("b")
    await_reason("b", "it is taking its share of the keys")
    assert(duration(fn -> await_ready("b") end) > 2000)
    assert(rooms_on("b") > 0.0)
    assert_eq(rooms_on("a") + rooms_on("b"), 12.0)
  end)
end

test("a hung key delays the readiness of a new node by only 10 s, and moves later") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    on_web(fn -> ids().map(fn id -> Room.sleep(id, 13000) end) end)
    host("b")
    assert_eq((duration(fn -> await_ready("b") end) / 2000, rooms_on("b")), (5, 0.0))
    Timer.sleep(3000)
    assert_eq((rooms_on("b") > 0.0, add_to_all(0)), (true, [Ok(1)]))
  end)
end

test("a node without a share is not ready either if it cannot read the only key") do
  Sim.run(fn ->
    start(["a"])
    assert_eq(on_web(fn -> Room.add(0, 1) end), 1)
    # The hash gives the key to only some of these.
    for name in ["b", "c", "d", "e"] do
      deploy(name, Sim.build(".unreadable"))
      await_reason(name, "cannot read the state of Rooms.Room(0)")
    end
    assert_eq(on_web(fn -> Room.add(0, 1) end), 2)
  end)
end

# Deploy `build` under names of which most get no share, and expect each to report `text`.
fn assert_all_fail(build :: String, text :: String) do
  for name in ["b", "c", "d", "e"] do
    deploy(name, Sim.build(build))
    await_reason(name, text)
    Sim.stop(name)
  end
end

test("a node without a share is not ready if upgrade panics for the only changed key") do
  Sim.run(fn ->
    Sim.allow_panic("unlucky")
    start(["a"])
    on_web(fn -> (ids().map(fn id -> Room.limit(id, 9) end), Room.add(20, 13)) end)
    assert_all_fail(".upgraded", "Rooms.Room(20): its `upgrade` has panicked: unlucky")
    assert_eq((on_web(fn -> Room.add(20, 0) end), add_to_all(0)), (13, [Ok(0)]))
  end)
end

test("the upgrade of a sample has no effects, and does not commit the node") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Room.add(0, 15) end)
    let without_share = ["b", "c", "d", "e"].filter(fn name ->
      deploy(name, Sim.build(".upgraded"))
      await_ready(name)
      rooms_on(name) == 0.0
    end)
    Timer.sleep(100)
    let upgrades = if rooms_on("a") == 0.0 do
      1
    else
      0
    end
    assert(without_share.length() >= 2)
    assert_eq((notes("upgrade").length(), notes("counted").length()), (upgrades, 2 * upgrades))
  end)
end

test("a node is not ready if it lacks the handler of a delayed cast, among many plain keys") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    on_web(fn ->
      ids().map(fn id -> Room.double(id, after: 900000) end)
      Room.push(20, 10, after: 30000)
    end)
    assert_all_fail(".reduced", "a delayed cast for `push(Int)")
    Timer.sleep(30000)
    assert_eq(on_web(fn -> Room.add(20, 0) end), 10)
  end)
end

actor critic() do
  receive do
    Stars(n) -> Sim.note("stars", "${n}")
    Unrated -> ()
  end
end

test("a node is not ready if it cannot read the message of a timer") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    on_web(fn -> Room.postpone(20, spawn(critic), Stars(4)) end)
    assert_all_fail(".reduced", "Rating.Stars in the message of a timer")
    Timer.sleep(60000)
    assert_eq(notes("stars"), ["4"])
  end)
end

test("a node on trial returns a key whose delayed cast was set after the samples") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    on_web(fn -> ids().map(fn id -> Room.snooze(id, 2000) end) end)
    deploy("b", Sim.build(".reduced"))
    await_reason("b", "a delayed cast for `push(Int)")
    Timer.sleep(10000)
    assert_eq((add_to_all(0), rooms_on("b")), ([Ok(11)], 0.0))
  end)
end

test("a rollback is ready although a key has started on the failed build") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    force("a", "b", Sim.build(".unreadable"))
    for id in 100..112 do
      on_web(fn -> Room.add(id, 1) end)
    end
    host("c")
    await_ready("c")
    assert_eq((add_to_all(0), blocked_on("c")), ([Ok(1)], 12.0))
  end)
end

test("a node that cannot read a state returns all keys, and never becomes ready") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    on_web(fn -> ids().map(Game.play) end)
    deploy("b", Sim.build(".unreadable"))
    for n in 2..12 do
      assert_eq(add_to_all(1), [Ok(n)])
    end
    await_reason("b", "Return to the build that wrote the state, or add `fn upgrade")
    Timer.sleep(1000)
    assert_eq((is_ready("b"), metric("b", "mesh_sharded_keys{")), (false, 0.0))
    Sim.crash("b")
    assert_eq((add_to_all(0), on_web(fn -> ids().map(Game.play).uniq() end)), ([Ok(11)], [2]))
  end)
end

test("a blocked key fails its calls and keeps its casts, and a rollback recovers it") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    let pid = on_web(fn -> Room.join(1) end)
    observe(pid)
    on_web(fn -> Room.remind(2, 2000) end)
    let open = begin(fn -> Room.wait(3, timeout: 60000) end)
    force("a", "b", Sim.build(".unreadable"))
    assert(is_blocked(outcome(open)))
    assert_eq(add_to_all(1).map(is_blocked).uniq(), [true])
    on_web(fn ->
      Room.push(1, 10)
      send(pid, Bonus(10))
      assert_eq(Group.members(all_rooms()), [pid])
      assert_eq(Room.keys(), ids())
    end)
    assert_eq(Sim.on("b", fn -> Process.info(pid).get("status") end), Ok("blocked"))
    assert_eq((blocked_on("b"), metric("b", "mesh_dead_letters_total{")), (12.0, 0.0))
    host("c")
    await_ready("c")
    Sim.stop("b")
    on_web(fn -> Group.publish(all_rooms(), Bonus(1000)) end)
    Timer.sleep(2000)
    assert_eq(add_to_all(0), [Ok(1), Ok(1021), Ok(101)])
    assert_eq((blocked_on("c"), notes("down")), (0.0, []))
  end)
end

test("a blocked key keeps its mailbox in order across moves, even with types that it lacks") do
  Sim.run(fn ->
    start(["a"])
    let pid = on_web(fn -> Room.join(1) end)
    on_web(fn ->
      Room.sleep(1, 1000)
      Room.review(1, Stars(5))
      Room.double(1)
    end)
    force("a", "b", Sim.build(".starless"))
    on_web(fn ->
      send(pid, Bonus(1))
      Room.double(1)
      Group.publish(all_rooms(), Bonus(3))
    end)
    force("b", "c", Sim.build(".starless"))
    on_web(fn ->
      Room.double(1, id: "x")
      Room.double(1, id: "x")
      Room.push(1, 100, after: 10)
    end)
    assert_eq((blocked_on("c"), metric("c", "mesh_dead_letters_total{")), (1.0, 0.0))
    replace("c", "d")
    Timer.sleep(100)
    assert_eq(on_web(fn -> Room.add(1, 0) end), ((5 * 2 + 1) * 2 + 3) * 2 + 100)
  end)
end

test("a blocked key keeps no more casts than the limit of its mailbox") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Room.limit(1, 3) end)
    force("a", "b", Sim.build(".unreadable"))
    on_web(fn -> [1, 10, 100, 1000, 10000].map(fn n -> Room.push(1, n) end) end)
    Timer.sleep(100)
    assert_eq(metric("b", "mesh_dead_letters_total{"), 2.0)
    replace("b", "c")
    assert_eq(on_web(fn -> Room.add(1, 0) end), 111)
  end)
end

test("a key that was already blocked does not keep a new node from becoming ready") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    force("a", "b", Sim.build(".unreadable"))
    deploy("c", Sim.build(".unreadable"))
    await_ready("c")
    assert_eq((blocked_on("c") > 0.0, blocked_on("b") + blocked_on("c")), (true, 12.0))
  end)
end

test("a blocked key stops on request, but not after idle") do
  Sim.run(fn ->
    start(["a"])
    let (stopped, killed) = on_web(fn -> (Room.join(1), Room.join(2)) end)
    observe(stopped)
    observe(killed)
    on_web(fn -> [Visit.next(1), Visit.next(2)] end)
    force("a", "b", Sim.build(".unreadable"))
    on_web(fn ->
      Room.push(1, 10)
      Service.stop(stopped)
      Process.exit(killed, "banned")
      Timer.sleep(10000)
      assert_eq((Visit.keys(), Room.keys(), Group.members(all_rooms())), ([1, 2], [1], []))
      assert_eq((Room.add(1, 1), Room.add(2, 1)), (11, 1))
    end)
    assert_eq((notes("down"), blocked_on("b")), (["normal", "banned"], 2.0))
    replace("b", "c")
    assert_eq(on_web(fn -> Visit.next(1) end), 2)
  end)
end

test("upgrade converts each state before the node is ready, and resume runs after it") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    let pid = on_web(fn -> Room.join(1) end)
    on_web(fn -> (Room.remind(2, 2000), Game.play(1)) end)
    deploy("b", Sim.build(".upgraded"))
    await_ready("b")
    assert_eq(notes("upgrade").length().to_float(), rooms_on("b"))
    Sim.stop("a")
    on_web(fn -> send(pid, Bonus(10)) end)
    Timer.sleep(2000)
    assert_eq((add_to_all(0), notes("upgrade").length()), ([Ok(1), Ok(11), Ok(101)], 12))
    assert_eq((notes("resume"), on_web(fn -> Game.play(1) end)), (["1 upgraded"], 2))
  end)
end

test("a state whose upgrade panics is unreadable, and returns unchanged") do
  Sim.run(fn ->
    Sim.allow_panic("unlucky")
    start(["a"])
    set_all(13)
    deploy("b", Sim.build(".upgraded"))
    await_reason("b", "its `upgrade` has panicked: unlucky")
    Timer.sleep(1000)
    assert_eq((add_to_all(0), rooms_on("b")), ([Ok(13)], 0.0))
  end)
end

test("a node that has upgraded a key returns none, blocks the unreadable ones, and is not ready") do
  Sim.run(fn ->
    Sim.allow_panic("unlucky")
    start(["a"])
    on_web(fn ->
      for id in ids() do
        Room.add(id, 1)
      end
      # These keys move last.
      for id in 20..32 do
        Room.add(id, 13)
        Room.sleep(id, 2000)
      end
    end)
    deploy("b", Sim.build(".upgraded"))
    await_reason("b", "its `upgrade` has panicked: unlucky")
    Timer.sleep(1000)
    assert_eq((add_to_all(0), is_ready("b"), blocked_on("a")), ([Ok(1)], false, 0.0))
    assert(blocked_on("b") > 0.0)
    assert_eq(rooms_on("b") - blocked_on("b"), notes("upgrade").length().to_float())
  end)
end

test("an old node that gets an upgraded key back blocks it, and stays ready") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    deploy("b", Sim.build(".upgraded"))
    await_ready("b")
    Sim.stop("b")
    assert_eq((is_ready("a"), blocked_on("a")), (true, notes("upgrade").length().to_float()))
    deploy("c", Sim.build(".upgraded"))
    await_ready("c")
    Sim.stop("a")
    assert_eq(add_to_all(0), [Ok(1)])
  end)
end

test("after an upgrade, a rollback stalls unless its build has the opposite upgrade") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    force("a", "b", Sim.build(".upgraded"))
    host("c")
    await_reason("c", "cannot read the state")
    assert_eq(add_to_all(1), [Ok(2)])
    Sim.stop("c")
    deploy("d", Sim.build(".reverted"))
    await_ready("d")
    Sim.stop("b")
    assert_eq((add_to_all(1), rooms_on("d"), blocked_on("d")), ([Ok(3)], 12.0, 0.0))
  end)
end

test("a build with the opposite upgrade takes the keys back halfway through a deployment") do
  Sim.run(fn ->
    start([])
    deploy("a", Sim.build(".reverted"))
    await_ready("a")
    set_all(1)
    deploy("b", Sim.build(".upgraded"))
    await_ready("b")
    assert(rooms_on("b") > 0.0)
    assert_eq(add_to_all(1), [Ok(2)])
    Sim.stop("b")
    assert_eq((add_to_all(1), rooms_on("a"), blocked_on("a")), ([Ok(3)], 12.0, 0.0))
  end)
end

test("a crash loses the states of blocked keys") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    force("a", "b", Sim.build(".unreadable"))
    assert_eq(blocked_on("b"), 12.0)
    Sim.crash("b")
    host("c")
    await_ready("c")
    assert_eq(add_to_all(0), [Ok(0)])
  end)
end

test("with unreadable discard, a key starts again from init, and the node becomes ready") do
  Sim.run(fn ->
    start(["a"])
    let pid = on_web(fn -> Cache.join(1) end)
    observe(pid)
    on_web(fn -> ids().map(Cache.next) end)
    deploy("b", Sim.build(".unreadable"))
    await_ready("b")
    Sim.stop("a")
    assert_eq(
      on_web(fn -> (ids().map(Cache.next).uniq(), Group.members(all_rooms())) end),
      ([1], [])
    )
    assert_eq((notes("down").length(), metric("b", "mesh_sharded_lost_states_total{")), (1, 12.0))
  end)
end

test("a build can add a first receive block, and a variant of the messages") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    on_web(fn -> (Room.remind(1, 2000), Game.play(1)) end)
    deploy("b", Sim.build(".extended"))
    await_ready("b")
    Sim.stop("a")
    Timer.sleep(2000)
    assert_eq((add_to_all(0), on_web(fn -> Game.play(1) end)), ([Ok(1), Ok(101)], 2))
  end)
end

test("delayed casts and ids move to another build") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Room.add(1, 1, id: "x")
      Room.push(1, 10, after: 4000)
    end)
    force("a", "b", Sim.build(".extended"))
    Timer.sleep(4000)
    assert_eq(on_web(fn -> (Room.add(1, 1, id: "x"), Room.add(1, 0)) end), (1, 11))
  end)
end

test("a delayed cast is a dead letter if it must stay on a build that lacks its handler") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Room.push(1, 10, after: 4000) end)
    force("a", "b", Sim.build(".reduced"))
    Timer.sleep(4000)
    assert_eq(on_web(fn -> Room.add(1, 0) end), 0)
  end)
end

test("a call that the new build refuses fails at once, also if it has moved with its key") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    on_web(fn -> Room.sleep(1, 2000) end)
    let queued = [
      begin(fn -> Room.wait(1, timeout: 60000) end),
      begin(fn -> Room.rate(1, Stars(5), timeout: 60000) end),
      begin(fn -> Room.add(1, 1, timeout: 60000) end)
    ]
    force("a", "b", Sim.build(".reduced"))
    let direct = [begin(fn -> Room.wait(2) end), begin(fn -> Room.rate(2, Stars(5)) end)]
    let refusals = [
      Err(Refused("unknown call handler wait() -> Int")),
      Err(Refused("unknown type Rooms.Rating.Stars in an argument"))
    ]
    assert_eq((queued.map(outcome), direct.map(outcome)), (refusals.append(Ok(2)), refusals))
  end)
end

test("in a build without its service, the pid of a key is that of a dead process") do
  Sim.run(fn ->
    start(["a"])
    let pid = on_web(fn -> Cache.join(1) end)
    Sim.start("b", Sim.build(".reduced"))
    Timer.sleep(500)
    let is_alive = Sim.on("b", fn ->
      spawn(observer, pid)
      send(pid, Bonus(1))
      Process.alive(pid)
    end)
    assert_eq(is_alive, Ok(false))
    await_notes("down", ["noproc"])
  end)
end

test("a key that first started on a node that returns its keys is blocked on the old build") do
  Sim.run(fn ->
    start(["a"])
    set_all(1)
    # The new node fails only when these keys arrive.
    on_web(fn -> ids().map(fn id -> Room.sleep(id, 2000) end) end)
    deploy("b", Sim.build(".unreadable"))
    Timer.sleep(1000)
    on_web(fn -> (20..32).to_list().map(fn id -> Room.add(id, 1) end) end)
    let started = rooms_on("b")
    await_reason("b", "cannot read the state")
    Timer.sleep(500)
    assert_eq(
      (started > 0.0, blocked_on("a"), rooms_on("b"), add_to_all(0)),
      (true, started, 0.0, [Ok(1)])
    )
  end)
end

test("a node whose resume panics is not ready, and a corrected build repairs its keys") do
  Sim.run(fn ->
    Sim.allow_panic("no connection")
    start(["a"])
    on_web(fn -> ids().map(Game.play) end)
    deploy("b", Sim.build(".failing"))
    await_reason("b", "has panicked: no connection")
    Sim.stop("a")
    let waiting = begin(fn -> Game.play(1, timeout: 60000) end)
    # These keys were failing already, so they do not count.
    deploy("c", Sim.build(".failing"))
    await_ready("c")
    host("d")
    await_ready("d")
    Sim.stop("b")
    Sim.stop("c")
    assert_eq(outcome(waiting), Ok(2))
  end)
end

test("a new node is not ready until resume has returned") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> ids().map(Game.play) end)
    File.write(Sim.shared("slow"), "").unwrap()
    host("b")
    await_reason("b", "the `upgrade` or `resume` of its keys is running")
    await_ready("b")
    assert_eq(notes("resume").length().to_float(), metric("b", "mesh_sharded_keys{"))
  end)
end

test("a new node that cannot reach every member is not ready, and delays no move") do
  Sim.run(fn ->
    start(["a", "b"])
    set_all(1)
    host("c")
    Sim.cut("c", "b")
    Sim.cut("b", "c")
    await_reason("c", "it is not connected to b@b:4370")
    assert(duration(fn -> Sim.stop("a") end) < 1000)
    assert_eq((add_to_all(0), rooms_on("c"), is_ready("c")), ([Ok(1)], 0.0, false))
    Sim.heal()
    await_ready("c")
    assert_eq((add_to_all(0), rooms_on("c") > 0.0), ([Ok(1)], true))
  end)
end

test("a node without peers is not ready while a live node rejects it") do
  Sim.run(fn ->
    host("a")
    await_ready("a")
    Sim.start(
      "b",
      host_settings().put("MESH_CLUSTER_COOKIE", "another cookie of enough length"),
      Node.start_from_env
    )
    await_reason("b", "cookie")
    Timer.sleep(2000)
    assert_eq((is_ready("a"), is_ready("b")), (true, false))
    Sim.stop("a")
    await_ready("b")
  end)
end
