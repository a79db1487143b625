# Clustered work that crashes its node.

from Nodes import await_start, events, on, start

# The work `bad` never returns. Other work blocks until the shared file `go` exists.
@cluster pub fn convert(name :: String) do
  Sim.note("event", name)
  while name == "bad" || !File.exists(Sim.shared("go")) do
    Timer.sleep(500)
  end
end

fn outcome(key :: String) -> String do
  let record = on("a", fn -> Continuity.status(key) end).unwrap()
  "${record.phase} ${record.error}".trim()
end

# Crashes the node whenever `bad` begins, and returns the number of crashes that rejects it.
fn crash_until_rejected(crashes :: Int) -> Int do
  Timer.sleep(250)
  if events("a").filter(fn name -> name == "bad" end).length() > crashes do
    Sim.crash("a")
    # After the third crash, the suspects run one at a time.
    if crashes == 2 do
      File.write(Sim.shared("go"), "").unwrap()
    end
    Sim.restart("a")
    await_start("a")
    crash_until_rejected(crashes + 1)
  else if outcome("bad") == "rejected noconnection" do
    crashes
  else
    crash_until_rejected(crashes)
  end
end

fn submit_all(keys :: List<String>) do
  start("a", %{"MESH_LEASE_MS" => "2000"})
  for key in keys do
    on("a", fn -> Continuity.submit_declared_work("convert", key, key) end).unwrap()
  end
end

test("work that crashes its node is rejected without the work that ran beside it") do
  Sim.run(fn ->
    submit_all(["first", "second", "bad"])
    assert_eq(crash_until_rejected(0), 4)
    Timer.sleep(1000)
    assert_eq(["first", "second"].map(outcome), ["completed", "completed"])
  end)
end

test("work that is alone is rejected after two crashes") do
  Sim.run(fn ->
    submit_all(["bad"])
    assert_eq(crash_until_rejected(0), 2)
  end)
end
