fn peers(name :: String) = Sim.on(name, Node.list).unwrap()

fn await_cluster(names :: List<String>) do
  Sim.eventually("a full mesh", 120000, fn ->
    names.all(fn name -> peers(name).length() == names.length() - 1 end)
  end)
end

fn cluster(names :: List<String>) do
  for name in names do
    Sim.start(name, Node.start_from_env)
  end
  await_cluster(names)
end

fn news() -> Group<String> = Group.of("news")

actor subscriber() do
  receive do
    text -> Sim.note("received", text)
  end
  subscriber()
end

fn subscribe(name :: String) = Sim.on(name, fn -> Group.join(news(), spawn(subscriber)) end)
  .unwrap()

fn publish(name :: String, text :: String) do
  Sim.on(name, fn -> Group.publish(news(), text) end).unwrap()
end

fn received(name :: String) do
  for (machine, text) in Sim.history("received") when machine == name do
    text
  end
end

fn variable(name :: String, key :: String) = Sim.on(name, fn -> Env.find(key) end).unwrap()

fn idle() = Timer.sleep(3600000)

test("start_from_env forms a cluster") do
  Sim.run(1, fn ->
    cluster(["a", "b", "c"])
    assert_eq(peers("b"), ["a@a:4370", "c@c:4370"])
  end)
end

test("each machine has its own environment") do
  Sim.run(1, fn ->
    Sim.start("a", %{"ROLE" => "primary", "MESH_CLUSTER_PORT" => "5000"}, Node.start_from_env)
    Sim.start("b", idle)
    Timer.sleep(1000)
    assert_eq(variable("a", "ROLE"), Some("primary"))
    assert_eq(Sim.on("a", Node.self), Ok("a@a:5000"))
    assert_eq(variable("b", "ROLE"), None)
    assert_eq(variable("b", "PATH"), None)
    assert_eq(Env.find("MESH_NODE_NAME"), None)
  end)
end

test("machines with different seeds form different clusters") do
  Sim.run(1, fn ->
    for (name, seed) in [("a", "shop"), ("b", "bank"), ("c", "shop"), ("d", "b")] do
      Sim.start(name, %{"MESH_DISCOVERY_SEED" => seed}, Node.start_from_env)
    end
    Timer.sleep(12000)
    assert_eq(peers("a"), ["c@c:4370"])
    assert_eq(peers("b"), ["d@d:4370"])
  end)
end

test("a dial fails as it does on a real network") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> Node.start("n@a:4000", "secret") end)
    Sim.start("b", fn -> Node.start("n@b:4000", "secret") end)
    Sim.start("c", fn -> Node.start("n@c:4000", "another secret") end)
    Sim.start("d", fn -> Node.start("n@localhost:4000", "secret") end)
    Sim.start("e", idle)
    Timer.sleep(6000)
    let dial = fn name -> Sim.on("a", fn -> Node.connect(name) end).unwrap() end
    assert_eq(peers("a"), [])
    assert_eq(dial("n@b:4001"), -2)
    assert_eq(dial("n@nowhere:4000"), -2)
    assert_eq(dial("n@c:4000"), -3)
    assert_eq(dial("n@d:4000"), -2)
    assert_eq(Sim.on("e", fn -> Node.start("n@a:4001", "secret") end), Ok(-2))
    Sim.cut("b", "a")
    assert(dial("n@b:4000") < 0)
    Sim.heal()
    assert_eq(dial("n@b:4000"), 0)
  end)
end

test("a cut holds data in one direction and delivers it in order") do
  Sim.run(1, fn ->
    cluster(["a", "b"])
    subscribe("a")
    subscribe("b")
    Sim.cut("a", "b")
    let numbers = for n in 0..20 do
      publish("a", "${n}")
      "${n}"
    end
    Timer.sleep(1000)
    publish("b", "back")
    Timer.sleep(10000)
    assert_eq(received("a"), numbers ++ ["back"])
    assert_eq(received("b"), ["back"])
    Sim.heal()
    publish("a", "after")
    Timer.sleep(1000)
    assert_eq(received("b"), ["back"] ++ numbers ++ ["after"])
  end)
end

test("a reset loses the data in flight and the nodes reconnect") do
  Sim.run(1, fn ->
    cluster(["a", "b"])
    subscribe("b")
    Sim.cut("a", "b")
    publish("a", "lost")
    Sim.reset("b", "a")
    Timer.sleep(100)
    assert_eq(peers("a") ++ peers("b"), [])
    Sim.heal()
    await_cluster(["a", "b"])
    publish("a", "kept")
    Timer.sleep(1000)
    assert_eq(received("b"), ["kept"])
  end)
end

test("peers see a crash at once unless they are partitioned") do
  Sim.run(1, fn ->
    cluster(["a", "b", "c"])
    Sim.cut("a", "c")
    Sim.crash("a")
    Timer.sleep(100)
    assert_eq(peers("b"), ["c@c:4370"])
    Sim.heal()
    Sim.partition(["b"])
    Sim.crash("b")
    Timer.sleep(10000)
    assert_eq(peers("c"), ["b@b:4370"])
    Sim.heal()
    Timer.sleep(100)
    assert_eq(peers("c"), [])
  end)
end

actor sink(count :: Int) do
  receive do
    (n, _) ->
      assert_eq(n, count)
      Sim.note("read", "${n}")
  end
  sink(count + 1)
end

actor flood() do
  let target = Global.whereis("sink")
  for n in 0..300 do
    send(target, (n, "x".repeat(10240)))
    Sim.note("sent", "${n}")
  end
end

test("a paused receiver blocks its sender") do
  Sim.run(1, fn ->
    cluster(["a", "b"])
    assert_eq(Sim.on("b", fn -> Global.register("sink", spawn(sink, 0)) end), Ok(0))
    Sim.pause("b")
    Sim.on("a", fn ->
      spawn(flood)
      ()
    end).unwrap()
    Timer.sleep(10000)
    # The network holds 256 KiB, and the node queues 1 MiB and one write.
    let sent = Sim.history("sent").length()
    assert(sent > 102 and sent < 140)
    Sim.resume("b")
    Sim.eventually("all are read", 10000, fn -> Sim.notes("read").values() == ["299"] end)
  end)
end

test("a group loses the members behind a partition and regains them") do
  Sim.run(1, fn ->
    cluster(["a", "b", "c"])
    ["a", "b", "c"].map(subscribe)
    let members = fn name -> Sim.on(name, fn -> Group.members(news()).length() end).unwrap() end
    publish("a", "before")
    Timer.sleep(1000)
    Sim.partition(["c"])
    Timer.sleep(80000)
    publish("a", "majority")
    publish("c", "minority")
    assert_eq((members("a"), members("c")), (2, 1))
    Sim.heal()
    await_cluster(["a", "b", "c"])
    publish("b", "after")
    Timer.sleep(1000)
    assert_eq(members("c"), 3)
    assert_eq(received("b"), ["before", "majority", "after"])
    assert_eq(received("c"), ["before", "minority", "after"])
  end)
end

test("chaos repairs its own faults and keeps a machine up") do
  Sim.run(6, fn ->
    let names = ["a", "b", "c"]
    for name in names do
      Sim.start(name, fn ->
        Sim.note("up", "yes")
        Node.start_from_env()
      end)
    end
    Timer.sleep(100)
    Sim.always("a machine is up", fn -> Sim.notes("up").size() > 0 end)
    Sim.chaos(20000)
    await_cluster(names)
    for name in names do
      let there = Sim.on(name, fn -> DateTime.utc_now().to_unix_ms() end).unwrap()
      assert(Math.abs(DateTime.utc_now().to_unix_ms() - there) < 50)
    end
    Sim.sometimes("a machine restarted", Sim.history("up").length() > 3)
  end)
end

test("chaos keeps the faults of the test") do
  Sim.run(3, fn ->
    cluster(["a", "b", "c", "d"])
    subscribe("b")
    Sim.cut("a", "b")
    Sim.crash("d")
    publish("a", "held")
    Sim.chaos(5000, [:partition, :cut, :pause])
    Timer.sleep(1000)
    assert_eq(received("b"), [])
    assert_eq(Sim.on("d", Node.self), Err("down"))
  end)
end

test("rejects an unknown kind") do
  Sim.run(1, fn ->
    Sim.start("a", idle)
    Sim.chaos(1000, [:crash, :flood])
  end)
end

test("rejects chaos without machines") do
  Sim.run(1, fn -> Sim.chaos(1000) end)
end

test("rejects network chaos on one machine") do
  Sim.run(1, fn ->
    Sim.start("a", idle)
    Sim.chaos(1000, [:partition])
  end)
end

test("rejects a cut from a machine to itself") do
  Sim.run(1, fn ->
    Sim.start("a", idle)
    Sim.cut("a", "a")
  end)
end

test("rejects mutual TLS") do
  Sim.run(1, fn ->
    Sim.start("a", %{"MESH_TLS_CA" => "ca.pem"}, fn -> Node.start_from_env() end)
    Timer.sleep(1000)
  end)
end
