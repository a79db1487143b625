# The bug: a global name is unique only among the nodes that are connected.
actor candidate() do
  if Global.register("leader", Process.self()) == 0 do
    Sim.note("role", "leader")
    Timer.sleep(3600000)
  else
    Timer.sleep(1000)
    candidate()
  end
end

fn node() do
  let _ = Node.start_from_env()
  Timer.sleep(10000)
  spawn(candidate)
end

test("has one leader") do
  Sim.run(fn ->
    for name in ["a", "b", "c"] do
      Sim.start(name, node)
    end
    Timer.sleep(20000)
    Sim.always("at most one leader", fn -> Sim.notes("role").values().length() <= 1 end)
    # No fault can outlast the default tick time.
    Sim.chaos(11000, [:partition, :skew])
  end)
end
