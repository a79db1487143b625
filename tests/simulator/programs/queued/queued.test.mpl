from Jobs import job

let settings = %{
  "MESH_LEASE_MS" => "500",
  "MESH_WORKFLOW_SLOTS" => "2",
  "MESH_SCHEMA_CHECK" => "warn"
}

fn calls(id :: String) = Sim.history(id).map(Tuple.second)

test("a job changes its step only before the first attempt, through crashes of both builds") do
  Sim.run(6, fn ->
    let (old, new) = (Sim.build("v1"), Sim.build("."))
    let ids = (0..12).to_list().map(fn n -> "${n}" end)
    Sim.start("a", settings, old)
    Sim.start("b", settings, old)
    Timer.sleep(2000)
    Sim.on("a", fn -> ids.map(fn id -> Workflow.start(id, job, id.to_int().unwrap() % 3) end) end)
      .unwrap()
    Timer.sleep(Random.int(0..300))
    Sim.crash("b")
    Sim.start("c", settings, new)
    Timer.sleep(Random.int(500..2000))
    Sim.crash("a")
    Sim.start("d", settings, new)
    Timer.sleep(Random.int(500..2000))
    Sim.crash("c")
    Timer.sleep(3000)
    Sim.start("e", settings, old)
    let completed = fn ->
      ids.all(fn id -> Workflow.status(Workflow.handle(id, job)).unwrap().state == Completed end)
    end
    Sim.eventually("all jobs complete", 60000, fn -> Sim.on("d", completed) == Ok(true) end)
    assert_eq(ids.filter(fn id -> calls(id).uniq().length() != 1 end), [])
    Sim.sometimes("a job takes the new step", ids.any(fn id -> calls(id).contains("new") end))
    let is_repeated = fn id -> calls(id) == ["old", "old"] and id.to_int().unwrap() % 3 != 0 end
    Sim.sometimes("a crash repeats the old step", ids.any(is_repeated))
  end)
end
