from Shop import Account, order, ship

fn anywhere(function) do
  case Sim.on(["a", "b"].get(Random.int(0..2)), function) do
    Ok(result) -> result
    Err(_) -> anywhere(function)
  end
end

fn roll_out(build, paid :: Int) do
  for (index, name) in [(1, "a"), (2, "b")] do
    Sim.deploy(name, build)
    let number = paid + index
    assert_eq(anywhere(fn -> Account.pay("ada", 1, id: "${number}") end), number)
  end
end

fn upgrade_and_roll_back(path :: String) do
  let (old, new) = (Sim.build("v1"), Sim.build(path))
  Test.stub(ship, fn item -> "shipped ${item}" end)
  Sim.start("a", old)
  Sim.start("b", old)
  assert_eq(anywhere(fn -> Account.pay("ada", 1) end), 1)
  let tea = anywhere(fn -> Workflow.start("tea", order, "tea") end)
  Entity.advance(3600000)
  let chaos = Job.async(fn -> Sim.chaos(2000) end)
  roll_out(new, 1)
  Job.await(chaos).unwrap()
  let cake = anywhere(fn -> Workflow.start("cake", order, "cake") end)
  Entity.advance(23 * 3600000)
  assert_eq(anywhere(fn -> Workflow.await(tea, 30000) end), Ok("shipped tea"))
  let chaos = Job.async(fn -> Sim.chaos(2000) end)
  roll_out(old, 3)
  Job.await(chaos).unwrap()
  Entity.advance(3600000)
  assert_eq(anywhere(fn -> Workflow.await(cake, 30000) end), Ok("shipped cake"))
  assert_eq(Sim.history("packed").map(fn ((_, item)) -> item end).uniq(), ["tea"])
end

test("compatible") do
  Sim.run(1, fn -> upgrade_and_roll_back(".") end)
end

test("state without an upgrade") do
  Sim.run(1, fn -> upgrade_and_roll_back(".no_upgrade") end)
end

test("step without a patch") do
  Sim.run(1, fn -> upgrade_and_roll_back(".no_patch") end)
end
