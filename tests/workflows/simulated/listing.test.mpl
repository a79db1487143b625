@workflow fn job(number :: Int) -> Int ! String do
  Workflow.sleep(1000)
  if number % 2 == 0 do
    Ok(number)
  else
    Err("odd")
  end
end

fn node() do
  Node.start_from_env().unwrap()
  Timer.sleep(3600000)
end

test("a node finds the runs that a killed one has tagged") do
  Sim.run(1, fn ->
    let ann = %{"tenant" => "ann"}
    for name in ["a", "b"] do
      Sim.start(name, %{"MESH_LEASE_MS" => "1000"}, node)
    end
    Sim.on("a", fn ->
      for n in 0..4 do
        Workflow.start("${n}", job, n, tags: ann)
      end
    end).unwrap()
    Sim.crash("a")
    Sim.eventually("all runs complete", 30000, fn ->
      Sim.on("b", fn -> Workflow.count(job, state: Completed) end) == Ok(4)
    end)
    let failed = Sim.on("b", fn -> Workflow.runs(job, 10, tags: ann, failed: true) end).unwrap()
    assert_eq(failed.map(Tuple.first), ["1", "3"])
  end)
end
