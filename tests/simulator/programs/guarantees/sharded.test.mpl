# One example for each row on sharded services in docs/guarantees.md.

from Tallies import Tally

fn keys() = (0..12).map(fn key -> key end)

fn on(machine :: String, f) = Sim.on(machine, f).unwrap()

fn start(machine :: String) do
  Sim.start(machine, %{"MESH_NET_TICKTIME_MS" => "4000"}, fn -> Node.start_from_env().unwrap() end)
  Sim.eventually("${machine} starts", 30000, fn ->
    Sim.on(machine, fn -> Node.self() != "" end) == Ok(true)
  end)
end

fn await_peers(machine :: String, count :: Int) do
  Sim.eventually("${machine} has ${count} peers", 60000, fn ->
    on(machine, fn -> Node.list().length() end) == count
  end)
end

fn add(machine :: String, keys :: List<Int>, number :: Int) do
  on(machine, fn -> keys.map(fn key -> Tally.add(key, number) end).uniq() end)
end

fn keys_on(machine :: String) do
  on("a", fn -> keys().filter(fn key -> Tally.host(key).starts_with("${machine}@") end) end)
end

# Start three hosts whose keys have the state [1]. Return the keys on `c`, and the others.
fn start_cluster() do
  for machine in ["a", "b", "c"] do
    start(machine)
  end
  Sim.eventually("c hosts keys", 30000, fn -> keys_on("c") != [] end)
  Timer.sleep(1000)
  assert_eq(add("a", keys(), 1), [[1]])
  let on_c = keys_on("c")
  keys().partition(fn key -> on_c.contains(key) end)
end

test("a panic drops its request, and the key keeps its state") do
  Sim.run(fn ->
    Sim.allow_panic("broken")
    Tally.push(0, 1)
    Tally.fail(0)
    Tally.push(0, 2)
    assert_eq(Tally.add(0, 3), [1, 2, 3])
  end)
end

test("a crash fails the open calls of its host, and restarts only its keys") do
  Sim.run(fn ->
    let (lost, kept) = start_cluster()
    Sim.at("after note waiting", Sim.crash)
    assert_eq(
      on("a", fn -> Service.attempt(fn -> Tally.wait(lost.head()) end) end),
      Err(NoConnection)
    )
    await_peers("b", 1)
    assert_eq(add("a", lost, 2), [[2]])
    assert_eq(add("b", kept, 2), [[1, 2]])
  end)
end

test("each request runs once and in order while all hosts are replaced") do
  Sim.run(fn ->
    start_cluster()
    let restarts = Job.async(fn ->
      for (old, new) in [("b", "d"), ("c", "e")] do
        start(new)
        Sim.stop(old)
      end
      Sim.note("restarts", "over")
    end)
    let last = send_until_over(2)
    Job.await(restarts).unwrap()
    Sim.stop("a")
    assert_eq(add("e", keys(), last + 1), [(1..last + 2).map(fn number -> number end)])
  end)
end

fn send_until_over(number :: Int) -> Int do
  on("a", fn -> keys().map(fn key -> Tally.push(key, number) end) end)
  Timer.sleep(10)
  if Sim.history("restarts") == [] do
    send_until_over(number + 1)
  else
    number
  end
end

test("the last host loses its keys") do
  Sim.run(fn ->
    start("a")
    assert_eq(add("a", keys(), 1), [[1]])
    Sim.stop("a")
    start("b")
    assert_eq(add("b", keys(), 2), [[2]])
  end)
end

test("a paused host delays only its own keys") do
  Sim.run(fn ->
    let (paused, others) = start_cluster()
    Sim.pause("c")
    assert_eq(add("a", others, 2), [[1, 2]])
    Sim.resume("c")
    assert_eq(add("a", paused, 2), [[1, 2]])
  end)
end

test("the larger side of a partition keeps its keys") do
  Sim.run(fn ->
    let (cut_off, _) = start_cluster()
    Sim.partition(["c"])
    await_peers("a", 1)
    await_peers("b", 1)
    await_peers("c", 0)
    assert_eq(add("a", cut_off, 2), [[2]])
    assert_eq(add("c", cut_off, 3), [[1, 3]])
    Sim.heal()
    await_peers("c", 2)
    Timer.sleep(1000)
    assert_eq(add("c", cut_off, 4), [[2, 4]])
  end)
end

test("a test uses the client functions of another build") do
  Sim.run(fn ->
    Sim.start("a", Sim.build("."))
    on("a", fn -> Tally.push(7, 1) end)
    assert_eq(
      on("a", fn -> (Tally.add(7, 2), Tally.add(7, 3, timeout: 1000)) end),
      ([1, 2], [1, 2, 3])
    )
    assert_eq(
      on("a", fn -> (Process.demonitor(Tally.monitor(8, ())), Tally.keys()) end),
      (0, [7, 8])
    )
  end)
end
