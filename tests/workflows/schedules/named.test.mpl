# Schedules that a program creates, on the clock of a test and in a simulated cluster.

let hour = 3600000

@entity service Tenant do
  fn init(_name :: String) -> List<String> = []

  call Enrol(text :: String) :: () do |runs|
    Workflow.schedule("sync/${Service.key()}", sync, Service.key(), cron: text)
    (runs, ())
  end

  cast Add(run :: String) do |runs|
    runs.append(run)
  end

  call Runs() :: List<String> do |runs|
    (runs, runs)
  end
end

@workflow fn sync(tenant :: String) -> () = Tenant.add(tenant, Workflow.id())

@step fn enrol(tenant :: String) = Workflow.schedule(tenant, sync, tenant, cron: "0 * * * *")

@workflow fn trial(tenant :: String) do
  enrol("${tenant} in a step")
  "sync/${tenant}"
    |> Workflow.schedule(sync, tenant, cron: "0 * * * *", tags: %{"plan" => "trial"})
  Workflow.sleep(3 * hour)
  Workflow.unschedule("sync/${tenant}")
end

test("a process, a handler, a body and a step create schedules") do
  Workflow.schedule("sync/ann", sync, "ann", cron: "0 14 * * *", zone: "Asia/Tokyo", priority: 1)
  Tenant.enrol("bob", "0 */12 * * *")
  Workflow.start("a", trial, "eve")
  Entity.advance(24 * hour)
  let counts = ["ann", "bob", "eve in a step"].map(fn name -> Tenant.runs(name).length() end)
  assert_eq(counts, [1, 2, 24])
  assert(Tenant.runs("eve").length() <= 3)
  assert(Tenant.runs("ann").get(0).ends_with("T05:00:00.000Z"))
  let listed = Workflow.schedules("", 10).map(fn schedule -> schedule.name end)
  assert_eq(listed, ["eve in a step", "sync/ann", "sync/bob"])
end

test("a computed expression is checked at the call") do
  let text = "0 ${25} * * *"
  let result = Service.attempt(fn -> Workflow.schedule("a", sync, "a", cron: text) end)
  assert_eq(result, Err(Refused("invalid cron expression `0 25 * * *`: bad hour")))
end

let nodes = ["a", "b"]

fn node() do
  Node.start_from_env().unwrap()
  Timer.sleep(hour)
end

fn start() do
  for name in nodes do
    Sim.start(name, node)
  end
  Timer.sleep(3000)
end

fn skip(ms :: Int) do
  for name in nodes do
    Sim.skew(name, ms)
  end
end

fn times_after(ms :: Int, from :: Int, to :: Int) -> List<String> do
  Timer.sleep(ms)
  Sim.on("a", fn -> Tenant.runs("ann") end).unwrap().map(fn id -> String.slice(id, from, to) end)
end

fn days_after(ms :: Int) = times_after(ms, 17, 19)

# A simulation begins on 2027-01-15 at 08:00 UTC.
test("a cluster runs each slot once, and the latest one after downtime") do
  Sim.run(1, fn ->
    start()
    Sim.on("b", fn -> Tenant.enrol("ann", "0 5 * * *") end).unwrap()
    Entity.advance(24 * hour)
    Sim.crash("b")
    skip(24 * hour)
    assert_eq(days_after(3000), ["16", "17"])
    Sim.stop("a")
    skip(72 * hour)
    Sim.restart("a")
    assert_eq(days_after(2000), ["16", "17", "20"])
  end)
end

test("a schedule outlasts a node whose clock was ahead") do
  Sim.run(1, fn ->
    Sim.start("b", node)
    Sim.skew("b", 240 * hour)
    Timer.sleep(1000)
    Sim.on("b", fn -> Tenant.enrol("ann", "0 5 * * *") end).unwrap()
    Timer.sleep(1000)
    Sim.crash("b")
    Sim.start("a", node)
    Timer.sleep(35000)
    Entity.advance(48 * hour)
    assert_eq(days_after(1000), ["16", "17"])
  end)
end

test("crashes and replacements neither repeat nor lose a slot") do
  Sim.run(2, fn ->
    start()
    Sim.on("a", fn -> Tenant.enrol("ann", "*/10 * * * * *") end).unwrap()
    for name in nodes do
      Timer.sleep(Random.int(3000..9000))
      Sim.on(name, fn -> Tenant.enrol("ann", "*/10 * * * * *") end).unwrap()
      Sim.crash(name)
      Timer.sleep(3000)
      Sim.restart(name)
    end
    Sim.eventually("four runs", 60000, fn -> times_after(1000, 23, 28).length() >= 4 end)
    assert_eq(times_after(0, 23, 28).take(4), ["00:10", "00:20", "00:30", "00:40"])
  end)
end
