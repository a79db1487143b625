# The shortcuts that the simulator takes for idle members must not hide anything from them.

@python("probes.watch", :here) fn watch()

@python("probes.polls", :here) fn polls() -> Int

@python("probes.waits_past_runnable_task", :here) fn waits_past_runnable_task() -> Bool

@entity service Alarm do
  fn init(_key :: Int) = false

  call Owner() :: String do |has_rung|
    (has_rung, Node.self())
  end

  call HasRung() :: Bool do |has_rung|
    (has_rung, has_rung)
  end

  cast Ring() do |_|
    true
  end
end

fn node() do
  Node.start_from_env().unwrap()
  while true do
    let _ = Lease.hold(Node.self(), fn _ ->
      Sim.note("lease", "held")
      Timer.sleep(60000)
    end)
    Sim.note("lease", "lost")
  end
end

fn on<T>(name :: String, body :: Fun() -> T) = Sim.on(name, body).unwrap()

fn now() = DateTime.to_unix_ms(DateTime.utc_now())

fn owners() = on("a", fn -> (0..8).to_list().map(Alarm.owner).uniq() end)

fn has_lease(name :: String, state :: String) = Sim.notes("lease").to_list().contains((name, state))

test("idle members notice timers, calls, outages and a deleted store") do
  Sim.run(fn ->
    for name in ["a", "b"] do
      Sim.start(name, %{"MESH_LEASE_MS" => "1000"}, node)
    end
    Timer.sleep(1500)
    assert_eq(owners().length(), 2)

    on("a", watch)
    for delay in [7, 31, 113] do
      let start = now()
      on("a", fn -> Timer.sleep(delay) end)
      assert(now() - start <= delay + 3)
    end
    assert_eq(on("a", polls), 0)
    assert(not on("a", waits_past_runnable_task))

    # A member learns of another member's timer only by a poll.
    on("a", fn -> (0..8).to_list().map(fn key -> Alarm.ring(key, after: 200) end) end)
    Timer.sleep(500)
    assert(on("a", fn -> (0..8).to_list().all(Alarm.has_rung) end))

    Sim.outage(["b"])
    Sim.eventually("b loses its lease", 1000, fn -> has_lease("b", "lost") end)
    Timer.sleep(300)
    assert_eq(owners().length(), 1)

    assert(has_lease("a", "held"))
    File.delete(Sim.shared("store.db")).unwrap()
    Sim.eventually("a loses its lease", 1000, fn -> has_lease("a", "lost") end)
  end)
end
