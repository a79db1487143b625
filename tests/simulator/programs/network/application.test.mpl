# An ordinary application, which has no code for the simulation apart from its notes.

@cluster(2) pub fn resize(photo :: String) do
  Timer.sleep(Random.int(100..3000))
  Sim.note("resized", photo)
end

@cluster pub fn migrate() = Sim.note("migrated", "yes")

actor flaky() do
  Sim.note("flaky", "started")
  Timer.sleep(7000)
  Process.exit(Process.self(), "tired")
end

supervisor Keeper do
  strategy: one_for_one
  max_restarts: 100
  max_seconds: 1

  child flaky do
    start: fn -> spawn(flaky) end
    restart: permanent
    shutdown: 1000
  end
end

fn application() do
  Node.start_from_env()?
  spawn(Keeper)
  let pool = Pool.open("sqlite:visits.db", 1, 2, 1000)?
  Pool.execute(pool, "CREATE TABLE IF NOT EXISTS visits (n)", [])?
  for square in Job.map([1, 2, 3], fn n -> n * n end) do
    Pool.execute(pool, "INSERT INTO visits VALUES (?)", ["${square?}"])?
  end
  let rows = Pool.query(pool, "SELECT * FROM visits", [])?
  Ok(Sim.note("visits", "${rows.length()}"))
end

test("an application runs unchanged") do
  Sim.run(1, fn ->
    for name in ["a", "b", "c"] do
      Sim.start(name, fn -> application().unwrap() end)
    end
    Timer.sleep(10000)
    assert_eq(Sim.notes("visits").values(), ["3", "3", "3"])
    assert_eq(Sim.history("flaky").length(), 6)
    assert_eq(Sim.history("migrated").length(), 1)
    Sim.chaos(10000)
    Sim.eventually("a full mesh", 120000, fn ->
      ["a", "b", "c"].all(fn name -> Sim.on(name, fn -> Node.list().length() end) == Ok(2) end)
    end)
    let submit = fn -> Continuity.submit_declared_work("resize", "key", "cat.png").is_ok() end
    assert_eq(Sim.on("a", submit), Ok(true))
    Sim.eventually("the work is done", 60000, fn ->
      Sim.history("resized").any(fn note -> Tuple.second(note) == "cat.png" end)
    end)
  end)
end
