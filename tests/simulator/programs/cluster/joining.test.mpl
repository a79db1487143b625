# The wait of `Node.start_from_env` for the node's peers.

from Nodes import on

# Starts a machine that starts its node after `delay` milliseconds, and then registers a name.
fn candidate(machine :: String, seed :: String, delay :: Int) do
  Sim.start(machine, %{"MESH_DISCOVERY_SEED" => seed}, fn ->
    Timer.sleep(delay)
    Node.start_from_env().unwrap()
    Sim.note("peers", "${Node.list().length()}")
    Sim.note("code", "${Global.register("leader", Process.self())}")
    Timer.sleep(3600000)
  end)
end

fn codes(count :: Int, ms :: Int) -> List<String> do
  Sim.eventually("the nodes register", ms, fn -> Sim.notes("code").size() == count end)
  Sim.notes("code").values().sort()
end

test("one node gets a name after a cold start, and a restart does not wait for a crashed peer") do
  Sim.run(fn ->
    for machine in ["a", "b", "c"] do
      candidate(machine, "shop", 0)
    end
    assert_eq(codes(3, 5000), ["0", "1", "1"])
    let others = ["a", "b", "c"].filter(fn machine -> Sim.notes("code").get(machine) == "1" end)
    Sim.crash(others.get(0))
    Sim.restart(others.get(1))
    assert_eq(codes(2, 5000), ["0", "1"])
  end)
end

test("nodes wait for a seed that starts late, and for the peers of the seed") do
  Sim.run(fn ->
    candidate("a", "a", 6000)
    candidate("b", "a", 0)
    assert_eq(codes(2, 9000), ["0", "1"])
    candidate("c", "a", 0)
    assert_eq(codes(3, 2000), ["0", "1", "1"])
    assert_eq(Sim.notes("peers").get("b"), "1")
    assert_eq(Sim.notes("peers").get("c"), "2")
  end)
end

test("a node continues without a peer that never starts") do
  Sim.run(fn ->
    candidate("a", "a", 3600000)
    candidate("b", "a", 0)
    Timer.sleep(14000)
    assert_eq(Sim.history("code"), [])
    assert_eq(codes(1, 2000), ["0"])
  end)
end

test("SIGTERM and Node.stop interrupt the wait") do
  Sim.run(fn ->
    candidate("a", "a", 3600000)
    candidate("b", "a", 0)
    Timer.sleep(1000)
    Sim.stop("b")
    assert_eq(Sim.history("peers"), [])
    Sim.restart("b")
    Timer.sleep(1000)
    assert_eq(on("b", Node.stop), 0)
    assert_eq(codes(1, 1000), ["0"])
    assert(Timer.now_ms() < 5000)
  end)
end

test("a node does not wait for a peer that stops while they connect") do
  Sim.run(fn ->
    candidate("a", "shop", 0)
    for delay in 0..12 do
      candidate("old${delay}", "shop", 0)
      Timer.sleep(500)
      candidate("new${delay}", "shop", 0)
      Timer.sleep(3 * delay)
      Sim.stop("old${delay}")
      Sim.eventually("the new node starts", 2000, fn ->
        Sim.notes("code").has_key("new${delay}")
      end)
      Sim.stop("new${delay}")
    end
  end)
end
