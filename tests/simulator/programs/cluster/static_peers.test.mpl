# The static list of peers, `MESH_PEERS`.

from Nodes import node, on, peers, start

test("nodes on different ports share one list, and wait for each other") do
  Sim.run(fn ->
    for (machine, port) in [("a", 4001), ("b", 4002)] do
      let name = "${machine}@${machine}:${port}"
      Sim.start(machine, %{"MESH_PEERS" => "a@a:4001, b@b:4002", "MESH_NODE_NAME" => name}, fn ->
        Node.start_from_env().unwrap()
        Sim.note("peers", "${Node.list()}")
      end)
      Timer.sleep(3000)
    end
    assert_eq(Sim.notes("peers"), %{"a" => "[b@b:4002]", "b" => "[a@a:4001]"})
  end)
end

test("a peer is dialled until it starts, and again after a loss") do
  Sim.run(fn ->
    start("a", %{"MESH_PEERS" => node("b")})
    Timer.sleep(3700000)
    start("b", %{})
    Sim.eventually("b joins", 10000, fn -> peers("a") == [node("b")] end)
    Sim.crash("b")
    Timer.sleep(70000)
    assert_eq(peers("a"), [])
    Sim.restart("b")
    Sim.eventually("b returns", 10000, fn -> peers("a") == [node("b")] end)
  end)
end

test("a peer rejects the node") do
  Sim.run(fn ->
    start("b", %{})
    Sim.start("a", %{"MESH_PEERS" => node("b")}, Node.start_from_env)
    Timer.sleep(10000)
    assert_eq(peers("a"), [])
  end)
end

test("an invalid entry fails the start") do
  Sim.run(fn ->
    Sim.start("a", %{"MESH_PEERS" => "b:4370"}, fn -> Timer.sleep(60000) end)
    assert_eq(on("a", fn -> Node.start(node("a"), "a cookie for tests") end), -3)
  end)
end
