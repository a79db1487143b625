# Subscribers on `web` and `app`, while other nodes come and go. Every node has keys.

from Boards import Board, Event, Mirror
from Machines import await_last, await_notes, count_watcher, dismiss, ids, metric, notes, on
from Machines import page_watcher, run_on, settings, start, visitor

fn watch_all(machine :: String) = run_on(machine, fn ->
  ids().map(fn id -> spawn(count_watcher, "${machine} ${id}", id, 1) end)
end)

fn add_to_all() = on("web", fn -> ids().map(fn id -> Board.add(id, 1) end) end)

fn visit_all(machine :: String) = run_on(machine, fn ->
  ids().map(fn id -> spawn(visitor, machine, id, 0) end)
end)

fn await_all(machine :: String, text :: String) do
  for id in ids() do
    await_last("${machine} ${id}", text)
  end
end

test("a move delivers each value once, and does not change the presence") do
  Sim.run(fn ->
    start(["a", "app", "web"])
    run_on("web", fn -> ids().map(fn id -> spawn(count_watcher, "${id}", id, 1) end) end)
    visit_all("app")
    visit_all("web")
    await_all("web", "app,web")
    await_all("app", "app,web")
    let before = ids().map(fn id -> (notes("web ${id}"), notes("app ${id}")) end)
    start(["b"])
    add_to_all()
    Sim.stop("a")
    Sim.stop("b")
    add_to_all()
    for id in ids() do
      await_notes("${id}", ["0", "1", "2"])
    end
    Timer.sleep(3000)
    assert_eq(ids().map(fn id -> (notes("web ${id}"), notes("app ${id}")) end), before)
  end)
end

test("a subscription survives the crash of the key's node") do
  Sim.run(fn ->
    start(["a", "b", "web"])
    watch_all("web")
    await_all("web", "0")
    Sim.crash("a")
    Timer.sleep(10000)
    add_to_all()
    await_all("web", "1")
  end)
end

test("presence has every subscription, whatever its arguments, until it ends") do
  Sim.run(fn ->
    start(["app", "web"])
    for (name, salt) in [("ann", 0), ("bob", 0), ("bob", 0), ("cy", 1)] do
      run_on("web", fn -> spawn(visitor, name, 1, salt) end)
    end
    run_on("app", fn -> spawn(visitor, "app", 1, 2) end)
    await_last("app 1", "ann,app,bob,bob,cy")
    for (name, rest) in [("cy", "ann,app,bob,bob"), ("bob", "ann,app"), ("ann", "app")] do
      dismiss(name)
      await_last("app 1", rest)
    end
  end)
end

test("the presence of a node disappears in a partition, and returns afterwards") do
  Sim.run(fn ->
    start(["a", "app", "web"])
    visit_all("app")
    visit_all("web")
    await_all("web", "app,web")
    Sim.partition(["app"])
    await_all("web", "web")
    Sim.heal()
    await_all("web", "app,web")
    await_all("app", "app,web")
  end)
end

test("equal watches share one evaluation, and each node gets only the changes") do
  Sim.run(fn ->
    let all = ["app", "web"]
    start(all)
    on("web", fn -> Board.put(1, (0..2000).to_list().map(fn n -> "card ${n}" end), 0) end)
    for machine in all do
      for n in 0..5 do
        run_on(machine, fn -> spawn(page_watcher, "${machine} ${n}", 1) end)
      end
    end
    Timer.sleep(1000)
    let sent = metric(all, "mesh_watch_sent_bytes_total")
    let evaluations = metric(all, "mesh_watch_evaluations_total")
    on("web", fn -> Board.put(1, ["card 7"], 3) end)
    await_last("app 4", "2000 3")
    await_last("web 4", "2000 3")
    assert(metric(all, "mesh_watch_sent_bytes_total") - sent < 100)
    assert_eq(metric(all, "mesh_watch_evaluations_total"), evaluations + 1)
    assert_eq((metric(all, "mesh_watch_subscribers"), metric(all, "mesh_watch_feeds")), (10, 2))
  end)
end

test("a key keeps a value while it has a subscriber, and not longer") do
  Sim.run(fn ->
    let all = ["app", "web"]
    start(all)
    watch_all("web")
    run_on("app", fn -> spawn(count_watcher, "half", 1, 2) end)
    on("app", fn -> Watch.get(Board.share(1, 3)) end)
    Timer.sleep(1000)
    assert_eq(metric(all, "mesh_watch_projections"), 9)
    ids().map(fn id -> dismiss("web ${id}") end)
    Timer.sleep(40000)
    assert_eq((metric(all, "mesh_watch_projections"), metric(all, "mesh_watch_feeds")), (1, 1))
    let evaluations = metric(all, "mesh_watch_evaluations_total")
    add_to_all()
    Timer.sleep(1000)
    assert_eq(metric(all, "mesh_watch_evaluations_total"), evaluations + 1)
  end)
end

test("subscriptions wait for a build that has the watch") do
  Sim.run(fn ->
    start(["web"])
    Sim.start("a", settings(), Sim.build(".changed"))
    Timer.sleep(5000)
    watch_all("web")
    Timer.sleep(5000)
    assert(ids().any(fn id -> notes("web ${id}") == [] end))
    Sim.stop("a")
    await_all("web", "0")
  end)
end

test("a subscriber follows a build whose value has another optional field") do
  Sim.run(fn ->
    start(["web"])
    Sim.start("a", settings(), Sim.build(".extended"))
    Timer.sleep(5000)
    run_on("web", fn -> ids().map(fn id -> spawn(page_watcher, "web ${id}", id) end) end)
    await_all("web", "0 0")
    for n in 1..3 do
      on("web", fn -> ids().map(fn id -> Board.put(id, ["${n}"], 1) end) end)
      await_all("web", "${n} ${n}")
    end
  end)
end

# Start a build with other types for the watch of the mirrors `keys`, which must stay subscribed.
fn assert_trial_fails(keys :: List<Int>) do
  start(["web"])
  on("web", fn -> keys.map(Mirror.seen) end)
  Timer.sleep(1000)
  Sim.start("a", settings(), Sim.build(".changed"))
  Timer.sleep(5000)
  let status = Http.send(Http.build(:get, "http://a:9464/readyz")).unwrap().body
  Test.assert(status.contains("it has a subscription, but this build has no watch share(Int)"))
  Sim.stop("a")
  on("web", fn -> keys.map(fn id -> Board.add(id, 1) end) end)
  Sim.eventually("the mirrors have the new value", 60000, fn ->
    on("web", fn -> keys.map(Mirror.seen).uniq() end) == [[0, 1]]
  end)
end

test("a node that lacks the watch of a key's subscription returns the key, and is not ready") do
  Sim.run(fn -> assert_trial_fails(ids()) end)
end

test("a node that lacks the watch of a key's subscription is not ready with an empty share") do
  # This key stays on `web`, so only its sample reaches the new node.
  Sim.run(fn -> assert_trial_fails([6]) end)
end
