@step fn prepare(stage :: Int) = Timer.sleep(10 * stage)

@step(retries: 0) fn ship(item :: String) -> Int do
  Sim.note("shipped ${item}", Workflow.idempotency_key())
  1
end

@workflow fn deliver(stages :: Int) -> Int do
  for stage in 0..stages do
    prepare(stage)
  end
  ship("parcel")
end

fn serve() do
  Node.start_from_env().unwrap()
  Timer.sleep(100000)
end

fn await_delivery(stages :: Int) do
  Sim.on("a", fn -> Workflow.await(Workflow.start("1", deliver, stages), 60000) end)
end

test("a repeated step keeps its key and needs no retry") do
  Sim.run(1, fn ->
    Sim.start("a", serve)
    Sim.repeat("a")
    # Only the steps of runs can be repeated.
    assert_eq(Sim.on("a", fn -> ship("letter") end), Ok(1))
    assert_eq(await_delivery(0), Ok(Ok(1)))
    let keys = Sim.history("shipped parcel")
    assert_eq((keys.length(), keys.uniq().length()), (2, 1))
  end)
end

@step fn wrap(item :: String) -> Int do
  Sim.note("wrapped ${item}", "")
  1
end

@step fn pack(item :: String) = wrap(item)

@workflow fn forward(item :: String) -> Int = pack(item)

test("an aimed repeat affects only the run that has reached the event") do
  Sim.run(1, fn ->
    Sim.start("a", serve)
    Sim.at("after step ship", Sim.repeat)
    assert_eq(Sim.on("a", fn -> ship("letter") end), Ok(1))
    assert_eq(await_delivery(0), Ok(Ok(1)))
    assert_eq(Sim.history("shipped parcel").length(), 1)
    Sim.at("after step wrap", Sim.repeat)
    Sim.on("a", fn -> Workflow.await(Workflow.start("1", forward, "box"), 60000) end).unwrap()
    assert_eq(Sim.history("wrapped box").length(), 2)
  end)
end

test("chaos repeats a late step") do
  Sim.run(10, fn ->
    Sim.start("a", serve)
    let chaos = Job.async(fn -> Sim.chaos(1000, [:repeat]) end)
    assert_eq(await_delivery(6), Ok(Ok(1)))
    assert_eq(Sim.history("shipped parcel").length(), 1)
    Job.await(chaos).unwrap()
  end)
end
