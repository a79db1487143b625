# Supervisors with remote children and with backoff.

from Nodes import connect, node, on, start

actor worker() do
  Sim.note("worker", "started")
  receive do
    :stop -> ()
  end
end

supervisor Workers do
  strategy: simple_one_for_one
  max_seconds: 60
  child worker do
    restart: transient
  end
end

supervisor Patient(start_worker :: Fun() -> Pid) do
  strategy: rest_for_one
  max_restarts: 5
  backoff: 1000
  max_backoff: 8000
  child first do
    start: fn -> spawn(worker) end
  end

  child second do
    start: start_worker
  end
end

fn top() = Process.whereis("top")

fn count() = on("a", fn -> Supervisor.count(top()) end)

fn starts(machine :: String) = Sim.history("worker")
  .filter(fn ((m, _)) -> m == machine end)
  .length()

fn kill(child :: String) -> Pid do
  let pid = Supervisor.child(top(), child)
  Process.exit(pid, "kill")
  pid
end

fn start_patient() do
  start("a", %{})
  on("a", fn -> Process.register("top", spawn(Patient, fn -> spawn(worker) end)) end)
end

fn assert_restart_after(ms :: Int) do
  on("a", fn -> Process.alive(kill("second")) end)
  Timer.sleep(ms - 200)
  assert_eq(count(), 1)
  Timer.sleep(400)
  assert_eq(count(), 2)
end

test("the children of a node that stops or crashes count as one restart") do
  Sim.run(fn ->
    for machine in ["a", "b", "c", "d"] do
      start(machine, %{})
      connect("a", machine)
    end
    on("a", fn ->
      Process.register("top", spawn(Workers))
      for _ in 0..10 do
        Supervisor.start_child(top(), fn -> Node.spawn(Node.list()[0], worker) end)
      end
      ()
    end)
    Sim.stop("b")
    Sim.eventually("the children move to c", 5000, fn -> starts("c") == 10 end)
    assert_eq(count(), 10)
    Sim.crash("c")
    Sim.eventually("the children move to d", 5000, fn -> starts("d") == 10 end)
    assert_eq(count(), 10)
  end)
end

service Database do
  fn init() = 0

  terminate do |_|
    for pid in Group.local(clients()) do
      Process.exit(pid, "the database has closed")
    end
    Timer.sleep(1000)
  end
end

fn clients() -> Group<Atom> = Group.of("clients")

actor client() do
  Group.join(clients(), self())
  Timer.sleep(600000)
end

fn client_count(machine :: String) = on(machine, fn -> Group.local(clients()).length() end)

test("children that crash during the shutdown of their node count as one restart") do
  Sim.run(fn ->
    for machine in ["a", "b", "c"] do
      start(machine, %{})
      connect("a", machine)
    end
    on("b", fn -> Process.alive(Database.start()) end)
    on("a", fn ->
      let workers = spawn(Workers)
      for _ in 0..10 do
        Supervisor.start_child(workers, fn -> Node.spawn(Node.list()[0], client) end)
      end
      ()
    end)
    Sim.stop("b")
    assert_eq(client_count("c"), 10)
  end)
end

test("a failed start leaves no remote process behind") do
  Sim.run(fn ->
    Sim.allow_panic("too late")
    start("a", %{})
    start("b", %{})
    on("a", fn ->
      Supervisor.start_child(spawn(Workers), fn ->
        Node.spawn(node("b"), client)
        panic("too late")
      end)
      Timer.sleep(1000)
    end)
    assert_eq(client_count("b"), 0)
  end)
end

test("a failed spawn_link is tried again until the node is back") do
  Sim.run(fn ->
    start("a", %{})
    start("b", %{})
    on("a", fn ->
      Process.register("top", spawn(Patient, fn -> Node.spawn_link(node("b"), worker) end))
    end)
    Sim.stop("b")
    Timer.sleep(4000)
    assert_eq(count(), 1)
    Sim.restart("b")
    Sim.eventually("the child returns", 20000, fn -> count() == 2 end)
  end)
end

test("the loss of a node during a spawn_link does not stop the supervisor") do
  Sim.run(fn ->
    start("a", %{})
    start("b", %{})
    on("a", fn ->
      Process.register("top", spawn(Patient, fn -> Node.spawn_link(node("b"), worker) end))
      Process.alive(kill("second"))
    end)
    Timer.sleep(500)
    Sim.pause("b")
    Timer.sleep(1000)
    Sim.crash("b")
    Sim.restart("b")
    Sim.eventually("the child returns", 20000, fn -> count() == 2 end)
  end)
end

test("the delay doubles up to its maximum, and a crash loop still reaches the limit") do
  Sim.run(fn ->
    start_patient()
    for ms in [1000, 2000, 4000, 8000, 8000] do
      assert_restart_after(ms)
    end
    on("a", fn -> Process.alive(kill("second")) end)
    Sim.eventually("it gives up", 500, fn -> not on("a", fn -> Process.alive(top()) end) end)
  end)
end

test("the delay is reset after the child has run for max_seconds") do
  Sim.run(fn ->
    start_patient()
    assert_restart_after(1000)
    assert_restart_after(2000)
    Timer.sleep(5000)
    assert_restart_after(1000)
  end)
end

test("a later restart replaces a waiting one, and stop_child cancels it") do
  Sim.run(fn ->
    start_patient()
    on("a", fn ->
      kill("second")
      Timer.sleep(500)
      kill("first")
      Timer.sleep(3000)
      let last = kill("second")
      Timer.sleep(500)
      assert_eq(Supervisor.stop_child(top(), last), 0)
    end)
    Timer.sleep(10000)
    assert_eq((starts("a"), count()), (4, 1))
  end)
end

test("a spawn on a paused node leaves no second child behind") do
  for ticktime in ["4000", "60000"] do
    Sim.run(fn ->
      for machine in ["a", "b"] do
        start(machine, %{"MESH_NET_TICKTIME_MS" => ticktime, "MESH_LOG" => "info"})
      end
      on("a", fn ->
        Process.register("top", spawn(Patient, fn -> Node.spawn(node("b"), client) end))
        Process.alive(kill("second"))
      end)
      Timer.sleep(500)
      Sim.pause("b")
      Timer.sleep(12000)
      Sim.resume("b")
      Timer.sleep(15000)
      assert_eq((count(), client_count("b")), (2, 1))
    end)
  end
  ()
end

fn start_clients(machines :: List<String>, place :: Fun(Int) -> String) do
  for machine in machines do
    start(machine, %{})
    connect("a", machine)
  end
  on("a", fn ->
    Process.register("top", spawn(Clients))
    for i in 0..10 do
      Supervisor.start_child(top(), fn -> Node.spawn(place(i), client) end)
    end
    ()
  end)
end

supervisor Clients do
  strategy: simple_one_for_one
  child client do
    restart: permanent
  end
end

test("the default limit covers two nodes that leave together") do
  for leave in [fn m -> Sim.stop(m) end, fn m -> Sim.crash(m) end] do
    Sim.run(fn ->
      start_clients(["a", "b", "c", "d"], fn i -> Node.list()[i % Node.list().length()] end)
      spawn(fn -> leave("b") end)
      Timer.sleep(Random.int(0..10))
      leave("c")
      Timer.sleep(2000)
      assert_eq((count(), client_count("d")), (10, 10))
    end)
  end
  ()
end

test("restarts on a leaving node reach the limit") do
  Sim.run(fn ->
    start_clients(["a", "b"], fn _ -> node("b") end)
    on("b", fn -> Process.alive(Database.start()) end)
    Sim.stop("b")
    Sim.eventually("it gives up", 2000, fn -> not on("a", fn -> Process.alive(top()) end) end)
  end)
end

supervisor Mixed do
  strategy: simple_one_for_one
  max_restarts: 20
  backoff: 100
  max_backoff: 10000
  child client do
    restart: permanent
  end
end

test("children on an unreachable host do not block the restart of a local child") do
  Sim.run(fn ->
    for machine in ["a", "b"] do
      start(machine, %{"MESH_NET_TICKTIME_MS" => "4000"})
    end
    on("a", fn ->
      Process.register("top", spawn(Mixed))
      for machine in ["a", "b", "b", "b", "b", "b"] do
        Supervisor.start_child(top(), fn -> Node.spawn(node(machine), client) end)
      end
      ()
    end)
    Sim.partition(["b"])
    Timer.sleep(8000)
    on("a", fn -> Process.exit(Group.local(clients())[0], "kill") end)
    Timer.sleep(3000)
    assert_eq(client_count("a"), 1)
    Sim.heal()
    Sim.eventually("the children return", 30000, fn -> count() == 6 end)
  end)
end
