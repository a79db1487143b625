from Rooms import Counter, Label, Room

let machines = ["a", "b"]

let keys = ["red", "green", "blue", "gold"]

fn start_build(path :: String) do
  for name in machines do
    Sim.start(name, Sim.build(path))
  end
  Timer.sleep(3000)
end

fn any_machine() = machines.get(Random.int(0..2))

# Check that the positive results of `request` never fall.
fn expect_growth(request, last :: Int) do
  Timer.sleep(Random.int(0..400))
  case Sim.on(any_machine(), request) do
    Ok(result) when result > 0 ->
      assert(result > last)
      expect_growth(request, result)
    _ -> expect_growth(request, last)
  end
end

test("the old build drops a new field") do
  Sim.run(30, fn ->
    start_build("v1")
    for key in keys do
      spawn(fn -> expect_growth(fn -> Room.score(key) end, 0) end)
    end
    Sim.rolling_deploy(machines, Sim.build("."))
  end)
end

test("an upgraded state does not return to the old build") do
  Sim.run(12, fn ->
    start_build("v0")
    for key in keys do
      spawn(fn -> expect_growth(fn -> Counter.add(key) end, 0) end)
    end
    Sim.rolling_deploy(machines, Sim.build("."))
    for key in keys do
      assert(Sim.on("a", fn -> Counter.add(key) end).unwrap() > 1)
    end
  end)
end

test("the new build cannot read a state") do
  Sim.run(1, fn ->
    start_build("v0")
    Sim.on("a", fn -> keys.map(Label.touch) end).unwrap()
    Sim.rolling_deploy(machines, Sim.build("."))
  end)
end
