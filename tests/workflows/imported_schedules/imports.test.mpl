from Reports import names, record

@workflow(cron: "0 0 * * *") fn local(_due :: DateTime) = record("local")

fn check_one_day() do
  Entity.advance(86400000)
  assert_eq(names(), ["direct", "indirect", "local"])
end

test("a test runs only the schedules that it imports") do
  check_one_day()
end

test("a simulation without machines runs the same schedules") do
  Sim.run(1, check_one_day)
end

fn node() do
  Node.start_from_env().unwrap()
  Timer.sleep(3600000)
end

test("a simulated machine runs every schedule") do
  Sim.run(1, fn ->
    Sim.start("a", node)
    Timer.sleep(1000)
    Entity.advance(86400000)
    assert_eq(Sim.on("a", names), Ok(["direct", "indirect", "local", "unrelated"]))
  end)
end
