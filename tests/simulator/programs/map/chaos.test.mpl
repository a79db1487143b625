# `Node.map` while its workers crash, stop, pause, lose their links and join.

fn start(machine :: String, roles :: String) do
  let env = %{"MESH_NODE_ROLES" => roles, "MESH_NET_TICKTIME_MS" => "2000"}
  Sim.start(machine, env, fn -> Node.start_from_env().unwrap() end)
end

fn square(n :: Int) -> Int do
  Sim.note("begun", "${n}")
  Timer.sleep(Random.int(0..1000))
  n * n
end

fn disturb(machine :: String) do
  Timer.sleep(Random.int(0..3000))
  case Random.int(0..4) do
    0 ->
      Sim.crash(machine)
      Sim.restart(machine)
    1 ->
      Sim.stop(machine)
      Sim.restart(machine)
    2 ->
      Sim.cut(machine, "driver")
      Timer.sleep(Random.int(0..4000))
      Sim.heal()
    _ ->
      Sim.pause(machine)
      Timer.sleep(Random.int(0..4000))
      Sim.resume(machine)
  end
end

test("each item has its own result, and runs at most three times") do
  Sim.run(fn ->
    for machine in ["a", "b"] do
      start(machine, "worker")
    end
    start("driver", "")
    spawn(fn ->
      for machine in ["a", "b", "a"] do
        disturb(machine)
      end
      start("c", "worker")
      for machine in ["b", "c"] do
        disturb(machine)
      end
    end)
    let items = (0..100).to_list()
    let results = Sim.on("driver", fn ->
      Node.map(items, square, role: "worker", concurrency: 2)
    end).unwrap()
    assert_eq(results.length(), 100)
    for (n, result) in items.zip(results) do
      assert(result == Ok(n * n) or result == Err("noconnection"))
      assert(Sim.history("begun").count(fn ((_, text)) -> text == "${n}" end) <= 3)
    end
    # Five faults affect two items each, and an item fails only if it meets three of them.
    assert(results.count(Result.is_err) <= 3)
  end)
end
