# Failover of clustered work. The lease time is 5 seconds.

from Nodes import await_event, events, node, on, start

# Work whose payload starts with `wait` blocks until the shared file `go` exists.
@cluster pub fn resize(payload :: String) do
  spawn(watch, Process.self(), payload)
  Sim.note("event", "begin ${payload}")
  while payload.starts_with("wait") && !File.exists(Sim.shared("go")) do
    Timer.sleep(2000)
  end
end

actor watch(work :: Pid, payload :: String) do
  Process.monitor(work)
  receive do
    _ -> Sim.note("event", "end ${payload}")
  end
end

# Submits work whose key is its payload.
fn submit(machine :: String, payload :: String) -> ContinuitySubmitDecision do
  on(machine, fn -> Continuity.submit_declared_work("resize", payload, payload) end).unwrap()
end

fn status(machine :: String, key :: String) -> ContinuityRecord do
  on(machine, fn -> Continuity.status(key) end).unwrap()
end

fn finish(machine :: String, key :: String) -> ContinuityRecord do
  File.write(Sim.shared("go"), "").unwrap()
  Timer.sleep(5000)
  status(machine, key)
end

test("a superseded attempt is stopped when its node resumes") do
  Sim.run(fn ->
    start("a", %{})
    assert_eq(submit("a", "wait").outcome, "accepted")
    await_event("a", "begin wait", 5000)
    Sim.pause("a")
    start("b", %{})
    await_event("b", "begin wait", 15000)
    Sim.resume("a")
    await_event("a", "end wait", 1000)
    Timer.sleep(5000)
    assert_eq(status("a", "wait").phase, "submitted")
    let record = finish("a", "wait")
    assert_eq((record.phase, record.execution_node), ("completed", node("b")))
  end)
end

test("work stops during a store outage and restarts") do
  Sim.run(fn ->
    start("a", %{})
    assert_eq(submit("a", "wait").outcome, "accepted")
    await_event("a", "begin wait", 5000)
    let store = Sqlite.open(Sim.shared("store.db")).unwrap()
    # Two lost attempts would reject the work.
    for _ in 0..2 do
      Sqlite.execute(store, "BEGIN IMMEDIATE", []).unwrap()
      Sim.eventually("the work stops", 5000, fn -> events("a").last() == "end wait" end)
      Timer.sleep(10000)
      assert_eq(events("a").last(), "end wait")
      Sqlite.execute(store, "ROLLBACK", []).unwrap()
      Sim.eventually("the work restarts", 15000, fn -> events("a").last() == "begin wait" end)
    end
    assert_eq(finish("a", "wait").phase, "completed")
  end)
end

test("a joining node repeats no work when it takes over records") do
  Sim.run(fn ->
    let waiting = for number in 0..10 do
      "wait ${number}"
    end
    let quick = for number in 0..10 do
      "quick ${number}"
    end
    start("a", %{})
    let attempts = (waiting ++ quick).map(fn key -> (key, submit("a", key).record.attempt_id) end)
    start("b", %{})
    # The first submissions arrive while the records move.
    let owners = for _ in 0..3 do
      let moved = for (key, attempt) in attempts do
        let decision = submit("b", key)
        assert_eq((decision.outcome, decision.record.attempt_id), ("duplicate", attempt))
        decision.record.owner_node
      end
      Timer.sleep(5000)
      moved
    end
    assert(owners.last().take(10).contains(node("b")))
    assert(owners.last().drop(10).contains(node("b")))
    let begun = (events("a") ++ events("b")).filter(fn text -> text.starts_with("begin") end)
    assert_eq(begun.sort(), (waiting ++ quick).map(fn key -> "begin ${key}" end).sort())
  end)
end
