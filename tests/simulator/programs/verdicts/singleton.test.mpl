# A program without entities, workflows or leases.

actor poller() do
  Sim.note("poller", "")
  Timer.sleep(3600000)
end

fn feed() -> Name<()> = Name.of("feed")

supervisor App do
  child feed do
    start: fn -> Singleton.start(feed(), fn -> spawn(poller) end) end
  end
end

fn node() do
  Node.start_from_env().unwrap()
  spawn_link(App)
end

test("a singleton without a store splits") do
  Sim.run(1, fn ->
    for name in ["a", "b"] do
      Sim.start(name, %{"MESH_NET_TICKTIME_MS" => "1000"}, node)
    end
    Timer.sleep(3000)
    assert_eq(Sim.on("a", fn -> Env.get("MESH_STORE", "unset") end), Ok("unset"))
    assert_eq(Sim.notes("poller").size(), 1)
    Sim.partition(["a"])
    Sim.eventually("each side has a poller", 10000, fn -> Sim.notes("poller").size() == 2 end)
  end)
end
