# A step streams batches into an entity, which uses the attempt's number to discard earlier ones.

let nodes = ["a", "b"]

@entity service Draft do
  fn init(_key :: String) = (0, List.repeat(0, 0))

  cast Append(attempt :: Int, items :: List<Int>) do |(latest, draft)|
    if attempt > latest do
      (attempt, items)
    else if attempt == latest do
      (latest, draft ++ items)
    else
      (latest, draft)
    end
  end

  call Items() :: List<Int> do |(latest, draft)|
    ((latest, draft), draft)
  end
end

fn slowly(number :: Int) do
  Timer.sleep(100)
  number
end

@step(retries: 100) fn generate() do
  let attempt = Workflow.attempt_number()
  Sim.note("attempt", "${attempt}")
  for items in (0..60).iter().map(slowly).batch(250) do
    Draft.append("draft", attempt, items)
  end
  ()
end

@workflow fn answer() = generate()

fn node() do
  Node.start_from_env().unwrap()
  while Service.attempt(fn -> Workflow.start("run", answer) end).is_err() do
    Timer.sleep(100)
  end
  while Workflow.await(Workflow.handle("run", answer), 5000).is_err() do
    Timer.sleep(100)
  end
  while Service.attempt(fn -> Sim.note("draft", "${Draft.items("draft")}") end).is_err() do
    Timer.sleep(100)
  end
  Timer.sleep(3600000)
end

fn check_draft() do
  Sim.eventually("the run completes", 600000, fn -> not Sim.notes("draft").is_empty() end)
  assert_eq(Sim.notes("draft").values().uniq(), ["${(0..60).to_list()}"])
  let numbers = Sim.history("attempt").map(fn ((_, text)) -> text.to_int().unwrap() end)
  # An attempt on a paused node can begin after its successor.
  assert_eq(numbers, numbers.uniq())
  numbers.length()
end

test("the number grows under random faults") do
  Sim.run(6, fn ->
    for name in nodes do
      Sim.start(name, node)
    end
    Sim.chaos(15000)
    Sim.sometimes("the step runs again", check_draft() > 1)
  end)
end

test("the number grows after a crash and after a deployment") do
  Sim.run(2, fn ->
    Sim.start("a", %{"MESH_WORKFLOW_DRAIN_MS" => "200"}, node)
    let has_begun = fn count -> fn -> Sim.history("attempt").length() == count end end
    Sim.eventually("the first attempt begins", 60000, has_begun(1))
    Timer.sleep(Random.int(0..2000))
    Sim.crash("a")
    Sim.restart("a")
    Sim.eventually("the second attempt begins", 60000, has_begun(2))
    Timer.sleep(Random.int(0..2000))
    Sim.deploy("a", node)
    check_draft()
    assert_eq(Sim.history("attempt").map(fn ((_, text)) -> text end), ["1", "2", "3"])
  end)
end
