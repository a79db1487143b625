# A schedule on the clock of a test, and in a simulated cluster.

let hour = 3600000

@entity service Reports do
  fn init() -> List<String> = []

  cast Add(report :: String) do |reports|
    reports.append(report)
  end

  call All() :: List<String> do |reports|
    (reports, reports)
  end
end

@workflow(cron: "0 14 * * *", zone: "Asia/Tokyo") fn report(due :: DateTime) -> Int do
  Reports.add(Workflow.id())
  Workflow.now().to_unix_ms() - due.to_unix_ms()
end

test("each slot has one punctual run") do
  Entity.advance(72 * hour)
  let ids = Reports.all()
  assert_eq(ids.map(fn id -> id.ends_with("T05:00:00.000Z") end), [true, true, true])
  assert_eq(ids.map(fn id -> Workflow.await(Workflow.handle(id, report), 60000) end).dedup(), [
    Ok(0)
  ])
end

let nodes = ["a", "b"]

fn node() do
  Node.start_from_env().unwrap()
  Timer.sleep(hour)
end

fn skip(ms :: Int) do
  for name in nodes do
    Sim.skew(name, ms)
  end
end

fn days_after(ms :: Int) -> List<String> do
  Timer.sleep(ms)
  Sim.on("a", fn -> Reports.all() end).unwrap().map(fn id -> String.slice(id, 8, 10) end)
end

# A simulation begins on 2027-01-15 at 08:00 UTC, which is 21 hours before a slot.
test("a cluster runs each slot once") do
  Sim.run(1, fn ->
    for name in nodes do
      Sim.start(name, node)
    end
    assert_eq(days_after(1000), [])
    skip(21 * hour - 2000)
    assert_eq(days_after(2000), ["16"])
    Sim.crash("b")
    skip(24 * hour)
    assert_eq(days_after(2000), ["16", "17"])
    Sim.stop("a")
    skip(72 * hour)
    Sim.restart("a")
    assert_eq(days_after(1000), ["16", "17", "20"])
    Sim.restart("b")
    Entity.advance(48 * hour)
    assert_eq(days_after(0), ["16", "17", "20", "21", "22"])
  end)
end
