# `Lot` is an entity in the build `.one`, and both services are entities in the build `.both`.

from Lots import Lot, Visit

fn count_all(machine :: String) = Sim.on(machine, fn ->
  (0..12).to_list().map(fn id -> (Lot.bid(id), Visit.count(id)) end).uniq()
end)

fn peers(machine :: String) = Sim.on(machine, fn -> Node.list().length() end)

fn refuses(build :: String) do
  Sim.allow_panic("exited with status 1")
  for machine in ["a", "b", "c"] do
    Sim.start(machine, Node.start_from_env)
  end
  Timer.sleep(1000)
  assert_eq(count_all("a"), Ok([(1, 1)]))
  Sim.deploy("c", Sim.build(build))
  Timer.sleep(3000)
  assert_eq((Sim.history("started"), peers("a")), ([], Ok(1)))
  assert_eq(count_all("a"), Ok([(2, 2)]))
  Sim.deploy("c", Node.start_from_env)
  Timer.sleep(3000)
  assert_eq(count_all("c"), Ok([(3, 3)]))
end

test("refused: a build with another sharded service") do
  Sim.run(fn -> refuses(".one") end)
end

test("refused: a build without sharded services") do
  Sim.run(fn -> refuses(".both") end)
end

test("a running node survives an outdated peer") do
  Sim.run(fn ->
    Sim.start("a", Sim.build(".both"))
    Sim.eventually("a starts", 30000, fn -> Sim.history("started").length() == 1 end)
    Sim.start("b", %{"MESH_SCHEMA_CHECK" => "warn"}, Node.start_from_env)
    Timer.sleep(3000)
    assert_eq(peers("a"), Ok(1))
  end)
end
