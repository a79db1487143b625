# Failure detection, reconnection and global names. The tick time is 15 seconds.
# `test_cluster.py` also runs this file with an entity type appended, and then sets `ENTITIES`.

from Nodes import await_event, await_start, connect, events, node, on, owner, peers, register, start, start_as, watch

# Starts the machines a and b, and has a monitor b.
fn pair(env_of_b :: Map<String, String>) do
  start("a", %{})
  start("b", env_of_b)
  assert_eq(connect("a", "b"), 0)
  watch("a", "b")
end

# Starts the machines a, b and c, and has each monitor the others.
fn three(env :: Map<String, String>) do
  let machines = ["a", "b", "c"]
  for machine in machines do
    start(machine, env)
  end
  assert_eq([connect("b", "a"), connect("c", "a")], [0, 0])
  Timer.sleep(1000)
  for machine in machines do
    for other in machines when other != machine do
      watch(machine, other)
    end
  end
end

test("an unresponsive node is lost after the tick time and reconnects") do
  Sim.run(fn ->
    pair(%{})
    Sim.pause("b")
    Timer.sleep(9300)
    assert_eq(events("a"), [])
    await_event("a", "nodedown ${node("b")}", 7000)
    Sim.resume("b")
    await_event("a", "nodeup ${node("b")}", 60000)
    Timer.sleep(1000)
    assert_eq(peers("b"), [node("a")])
  end)
end

test("a suspended node does not drop its peers on resume") do
  Sim.run(fn ->
    # With this tick time, only the suspended node could close the connection.
    pair(%{"MESH_NET_TICKTIME_MS" => "3600000"})
    Sim.pause("a")
    Timer.sleep(180000)
    Sim.resume("a")
    assert_eq(register("a", "x"), 0)
    Timer.sleep(180000)
    assert_eq(peers("a"), [node("b")])
    assert_eq(events("a"), [])
  end)
end

test("a duplicate replaces an unresponsive original before the heartbeat timeout") do
  Sim.run(fn ->
    pair(%{})
    Sim.pause("b")
    start_as("c", node("b"), %{"MESH_NODE_BIND" => "c"})
    let began = Timer.now_ms()
    while connect("c", "a") != 0 do
      Timer.sleep(1000)
    end
    await_event("a", "nodeup ${node("b")}", 1000)
    assert(Timer.now_ms() - began < 9000)
    assert_eq(events("a"), ["nodedown ${node("b")}", "nodeup ${node("b")}"])
  end)
end

for disconnected in [false, true] do
  test("a restarted node is redialled unless it was disconnected: ${disconnected}") do
    Sim.run(fn ->
      pair(%{})
      if disconnected do
        assert_eq(on("a", fn -> Node.disconnect(node("b")) end), 0)
      end
      Sim.stop("b")
      Timer.sleep(120000)
      Sim.restart("b")
      await_start("b")
      Timer.sleep(300000)
      # The new incarnation does not know about the disconnect, and finds `a` in the store.
      assert_eq(peers("b").is_empty(), disconnected && Env.get("ENTITIES", "") == "")
    end)
  end
end

# The machine a votes first.
for (paused, first, second) in [("a", "b", "c"), ("c", "a", "b")] do
  test("an unresponsive member does not block registration: ${paused}") do
    Sim.run(fn ->
      three(%{})
      Sim.pause(paused)
      assert_eq(register(first, "svc"), 0)
      assert_eq(register(second, "svc"), 1)
      assert_eq(on(second, fn -> Global.unregister("svc") end), 0)
      assert_eq(register(second, "svc"), 0)
      Sim.resume(paused)
      assert_eq(register(paused, "svc"), 1)
      assert_eq(owner(paused, "svc"), second)
      assert_eq(Sim.history("event"), [])
    end)
  end
end

test("the conflicts of a split brain are resolved on reconnect") do
  Sim.run(fn ->
    three(%{})
    assert_eq(register("b", "before"), 0)
    Sim.partition(["c"])
    for machine in ["a", "b"] do
      await_event(machine, "nodedown ${node("c")}", 17000)
      await_event("c", "nodedown ${node(machine)}", 17000)
    end
    assert_eq(register("a", "svc"), 0)
    # The other side's names have been removed, so they can be registered again.
    assert_eq(owner("c", "before"), "")
    assert_eq([register("c", "svc"), register("c", "before")], [0, 0])
    assert_eq(owner("b", "svc"), "a")
    Sim.heal()
    for text in ["conflict svc", "conflict before", "nodeup ${node("a")}", "nodeup ${node("b")}"] do
      await_event("c", text, 60000)
    end
    Timer.sleep(1000)
    for machine in ["a", "b", "c"] do
      assert_eq([owner(machine, "svc"), owner(machine, "before")], ["a", "b"])
    end
    assert(on("c", fn -> Process.alive(Process.whereis("agent")) end))
    for machine in ["a", "b"] do
      assert_eq(events(machine), ["nodedown ${node("c")}", "nodeup ${node("c")}"])
    end
  end)
end

for both_ways in [false, true] do
  test("a partial partition separates the groups until it heals: ${both_ways}") do
    Sim.run(fn ->
      three(%{"MESH_NET_TICKTIME_MS" => "4000"})
      Sim.cut("b", "c")
      if both_ways do
        Sim.cut("c", "b")
      end
      await_event("c", "nodedown ${node("a")}", 15000)
      Timer.sleep(10000)
      assert_eq(["a", "b", "c"].map(peers), [[node("b")], [node("a")], []])
      assert_eq(events("a"), ["nodedown ${node("c")}"])
      assert_eq([register("a", "svc"), register("b", "svc"), register("c", "svc")], [0, 1, 0])
      Sim.heal()
      for text in ["conflict svc", "nodeup ${node("a")}", "nodeup ${node("b")}"] do
        await_event("c", text, 30000)
      end
      Timer.sleep(1000)
      assert_eq(["a", "b", "c"].map(fn machine -> owner(machine, "svc") end), ["a", "a", "a"])
    end)
  end
end

actor brief() do
  Timer.sleep(1000)
end

test("a process on another node is not alive after its exit") do
  Sim.run(fn ->
    pair(%{})
    let answers = on("a", fn ->
      let pid = Node.spawn(node("b"), brief)
      let before = Process.alive(pid)
      Timer.sleep(2000)
      (before, Process.alive(pid))
    end)
    assert_eq(answers, (true, false))
  end)
end
