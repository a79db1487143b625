# test_lost_key_data.py creates the builds, in which `Lot` or its field has changed.

from Lots import Lot

fn count_all() = Sim.on("a", fn -> (0..12).to_list().map(fn id -> Lot.bid(id) end).uniq() end)

fn deploy_to_one_of_two(build :: String) do
  for machine in ["a", "b"] do
    Sim.start(machine, Node.start_from_env)
  end
  Timer.sleep(1000)
  assert_eq(count_all(), Ok([1]))
  Sim.deploy("b", Sim.build(build))
  Timer.sleep(3000)
end

fn started() = Sim.history("started").length()

test("refused: a renamed field") do
  Sim.run(fn ->
    Sim.allow_panic("exited with status 1")
    deploy_to_one_of_two(".renamed")
    assert_eq((started(), count_all()), (0, Ok([2])))
  end)
end

test("accepted: a renamed field with the stored name") do
  Sim.run(fn ->
    deploy_to_one_of_two(".stored")
    assert_eq((started(), count_all()), (1, Ok([2])))
  end)
end

test("accepted: a field that is declared new, and the rollback") do
  Sim.run(fn ->
    deploy_to_one_of_two(".declared")
    assert_eq(started(), 1)
    Sim.deploy("a", Node.start_from_env)
    Timer.sleep(3000)
    assert(count_all().is_ok())
  end)
end

test("refused: a former entity") do
  Sim.run(fn ->
    Sim.allow_panic("exited with status 1")
    Sim.start("a", Sim.build(".entity"))
    Sim.eventually("a starts", 30000, fn -> started() == 1 end)
    Sim.start("b", fn ->
      Node.start_from_env().unwrap()
      Sim.note("started", Node.self())
    end)
    Timer.sleep(3000)
    assert_eq(started(), 1)
  end)
end
