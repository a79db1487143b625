# Queues in a cluster: free slots, roles, and limits by tenant under faults.

let lease_ms = 500

@step fn wait(ms :: Int) do
  Sim.note("begun", Workflow.id())
  Timer.sleep(ms)
end

@workflow fn job(ms :: Int) = wait(ms)

@step(on: "gpu") fn embed(ms :: Int) do
  Sim.note("embedded", Workflow.id())
  Timer.sleep(ms)
end

@workflow fn image(ms :: Int) do
  wait(0)
  embed(ms)
  wait(0)
end

@step(concurrency: 2, per: tenant, total_concurrency: 3, retries: 100)
fn extract(tenant :: String) do
  Sim.note("extracts", "+${tenant}")
  Timer.sleep(Random.int(10..200))
  Sim.note("extracts", "-${tenant}")
end

@workflow fn document(tenant :: String) = extract(tenant)

fn node() do
  Node.start_from_env().unwrap()
  Timer.sleep(3600000)
end

fn start_node(name :: String, settings :: Map<String, String>) do
  Sim.start(name, settings.put("MESH_LEASE_MS", "${lease_ms}"), node)
end

fn start_nodes(names :: List<String>, slots :: Int) do
  for name in names do
    start_node(name, %{"MESH_WORKFLOW_SLOTS" => "${slots}"})
  end
  Timer.sleep(4 * lease_ms)
end

fn ids(count :: Int) = (0..count).to_list().map(fn n -> "${n}" end)

fn machines(key :: String) = Sim.history(key).map(Tuple.first).sort()

test("each free slot of the cluster takes a waiting run") do
  Sim.run(3, fn ->
    start_nodes(["a", "b", "c"], 2)
    Sim.on("a", fn -> ids(7).map(fn id -> Workflow.start(id, job, 60000) end) end).unwrap()
    Timer.sleep(200)
    assert_eq(machines("begun"), ["a", "a", "b", "b", "c", "c"])
    start_node("d", %{})
    Sim.eventually("the new node takes a run", 3000, fn -> machines("begun").contains("d") end)
  end)
end

test("only a node with the role runs a step, by priority, and it runs nothing else") do
  Sim.run(3, fn ->
    start_nodes(["a", "b"], 4)
    Sim.on("a", fn ->
      let run = Workflow.start("first", image, 8 * lease_ms)
      Timer.sleep(500)
      let status = Workflow.status(run).unwrap()
      assert(status.state == Queued and status.error.contains("no running node has the role `gpu`"))
    end).unwrap()
    let settings = %{"MESH_NODE_ROLES" => "gpu", "MESH_NODE_ROLES_ONLY" => "1"}
    start_node("g", settings.put("MESH_WORKFLOW_SLOTS", "1"))
    # The shards have moved by then, and the first run still has the slot.
    Timer.sleep(5 * lease_ms)
    Sim.on("a", fn ->
      ids(6).map(fn id -> Workflow.start(id, image, 50, priority: 9 - id.to_int().unwrap()) end)
    end).unwrap()
    Sim.eventually("all runs finish", 9000, fn -> machines("begun").length() == 14 end)
    assert_eq(machines("embedded").dedup(), ["g"])
    assert(not machines("begun").contains("g"))
    assert_eq(Sim.history("embedded").map(Tuple.second), "first" :: ids(6).reverse())
  end)
end

# The greatest number of steps that have run at once, for the tenants that contain `part`.
fn peak(part :: String, crashed :: String) -> Int do
  let events = Sim.history("extracts")
    .filter(fn ((_, text)) -> text == "crash" or text.contains(part) end)
  let (most, _) = events.reduce((0, []), fn ((most, running), (machine, text)) ->
    let next = if text == "crash" do
      running.filter(fn other -> other != crashed end)
    else if text.starts_with("+") do
      machine :: running
    else
      let others = running.filter(fn other -> other != machine end)
      others ++ running.filter(fn other -> other == machine end).drop(1)
    end
    (Math.max(most, next.length()), next)
  end)
  most
end

test("tenants keep their limits through a crash and lost connections") do
  Sim.run(4, fn ->
    start_nodes(["a", "b", "c"], 2)
    let tenant = fn id -> ["ann", "ann", "bob"][id.to_int().unwrap() % 3] end
    Sim.on("a", fn -> ids(18).map(fn id -> Workflow.start(id, document, tenant(id)) end) end)
      .unwrap()
    Timer.sleep(Random.int(0..300))
    Sim.reset("c")
    Timer.sleep(Random.int(0..100))
    Sim.crash("b")
    Sim.note("extracts", "crash")
    let await = fn id -> Workflow.await(Workflow.handle(id, document), 20000) end
    assert_eq(Sim.on("a", fn -> ids(18).map(await).dedup() end), Ok([Ok(())]))
    assert(peak("ann", "b") <= 2 and peak("bob", "b") <= 2 and peak("", "b") <= 3)
    Sim.sometimes("the limits are reached", peak("ann", "b") == 2 and peak("", "b") == 3)
  end)
end
