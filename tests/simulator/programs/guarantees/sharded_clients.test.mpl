from Tallies import Tally

fn await_cluster(machine :: String) do
  Sim.eventually("${machine} joins", 30000, fn ->
    Sim.on(machine, fn -> Node.list().length() end) == Ok(2)
  end)
end

fn play(key :: Int, count :: Int) -> Bool do
  Tally.push(key, count)
  let numbers = Tally.add(key, count + 1)
  Timer.sleep(150)
  if numbers != (0..count + 2).map(fn number -> number end) do
    false
  else
    Sim.notes("restarted").size() > 0 or play(key, count + 2)
  end
end

test("a rolling restart of the gateways fails, repeats and reorders no request of a client") do
  Sim.run(fn ->
    for machine in ["a", "b", "c"] do
      Sim.start(machine, %{}, fn -> Node.start_from_env().unwrap() end)
    end
    await_cluster("a")
    Sim.start("client", %{"MESH_CONNECT" => "a:4370,b:4370,c:4370"}, fn ->
      Node.start_client_from_env().unwrap()
      let jobs = (0..6).map(fn key -> Job.async(fn -> play(key, 0) end) end)
      Sim.note("results", "${jobs.map(fn job -> Job.await(job) end).uniq()}")
    end)
    for machine in ["a", "b", "c"] do
      Timer.sleep(500)
      Sim.stop(machine)
      Sim.restart(machine)
      await_cluster(machine)
    end
    Sim.note("restarted", "")
    Sim.eventually("the client finishes", 30000, fn -> Sim.notes("results").size() > 0 end)
    assert_eq(Sim.notes("results"), %{"client" => "[Ok(true)]"})
  end)
end
