# `Group.subscribe`, `Node.subscribe` and `Group.members` under faults.

from Nodes import on

type Event do
  Joined(Pid<Int>)
  Left(Pid<Int>)
  Up(String)
  Down(String)
end

fn online() -> Group<Int> = Group.of("online")

actor user(ms :: Int) do
  Group.join(online(), self())
  receive do
    0 -> ()
    after ms -> ()
  end
end

# Panics unless the events of `item` alternate.
fn changed(items, item, has_joined :: Bool) do
  assert_eq(Set.contains(items, item), not has_joined)
  if has_joined do
    Set.add(items, item)
  else
    Set.remove(items, item)
  end
end

service Mirror do
  fn init() -> (Set<Pid<Int>>, Set<String>) do
    Group.subscribe(online(), Joined, Left)
    Node.subscribe(Up, Down)
    (Set.new(), Set.new())
  end

  call Get() do |state|
    (state, state)
  end

  receive do |(pids, nodes)|
    Joined(pid) -> (changed(pids, pid, true), nodes)
    Left(pid) -> (changed(pids, pid, false), nodes)
    Up(name) -> (pids, changed(nodes, name, true))
    Down(name) -> (pids, changed(nodes, name, false))
  end
end

fn start_cluster(ticktime :: Int) do
  for machine in ["a", "b", "c"] do
    Sim.start(machine, %{"MESH_NET_TICKTIME_MS" => "${ticktime}"}, fn ->
      Process.register("mirror", Mirror.start())
      spawn(user, 10000000)
      Node.start_from_env()
    end)
  end
  await_mirrors(["a", "b", "c"])
end

# Waits until `machines` form a cluster, and checks an old and a new subscriber on each of them.
fn await_mirrors(machines :: List<String>) do
  let count = machines.length()
  Sim.eventually("the cluster is ${machines}", 60000, fn ->
    machines.all(fn machine -> Sim.on(machine, fn -> Node.list().length() end) == Ok(count - 1) end)
  end)
  for machine in machines do
    on(machine, fn do
      let late = Mirror.start()
      Timer.sleep(500)
      let members = Group.members(online())
      assert_eq(members.length(), count)
      let expected = (Set.from_list(members), Set.from_list(Node.list()))
      assert_eq(Mirror.get(Process.whereis("mirror")), expected)
      assert_eq(Mirror.get(late), expected)
      Service.stop(late)
    end)
  end
end

test("subscribers follow exits, partitions, crashes and stops") do
  Sim.run(fn ->
    start_cluster(2000)
    on("c", fn -> (0..20).map(fn n -> spawn(user, n * 10) end).length() end)
    Timer.sleep(100)
    Sim.partition(["c"])
    await_mirrors(["a", "b"])
    await_mirrors(["c"])
    Sim.heal()
    await_mirrors(["a", "b", "c"])
    Sim.crash("b")
    await_mirrors(["a", "c"])
    Sim.restart("b")
    await_mirrors(["a", "b", "c"])
    Sim.stop("a")
    await_mirrors(["b", "c"])
    on("b", fn do
      spawn(fn -> Timer.sleep(100000) end)
      Node.stop()
    end)
    await_mirrors(["b"])
  end)
end

fn count_members() = Service.attempt(fn -> Group.members(online()).length() end)

test("Group.members waits for a slow node, and fails if it stays silent") do
  Sim.run(fn ->
    start_cluster(60000)
    Sim.start("client", %{"MESH_CONNECT" => "a:4370"}, fn ->
      Sim.note("client", "${Node.start_client_from_env()}")
      Timer.sleep(1000000)
    end)
    Sim.eventually("the client starts", 5000, fn -> Sim.notes("client").values() == ["Ok(())"] end)
    for machine in ["a", "client"] do
      Sim.pause("c")
      assert_eq(on(machine, count_members), Err(Timeout))
      let caller = Job.async(fn -> on(machine, count_members) end)
      Timer.sleep(3000)
      Sim.resume("c")
      assert_eq(Job.await(caller), Ok(Ok(3)))
    end
  end)
end

test("a client cannot subscribe, and a subscriber cannot become a client") do
  Sim.run(1, fn ->
    start_cluster(60000)
    Sim.allow_panic("a client cannot use")
    Sim.start("client", fn ->
      let mirror = Mirror.start()
      assert("${Node.start_client_from_env()}".contains("has called `Group.subscribe`"))
      Service.stop(mirror)
      assert_eq(Node.start_client_from_env(), Ok(()))
      assert(Job.await(Job.async(fn -> Group.subscribe(online(), Joined, Left) end)).is_err())
      assert(Job.await(Job.async(fn -> Node.subscribe(Up, Down) end)).is_err())
      Sim.note("client", "done")
    end)
    Sim.eventually("the client finishes", 5000, fn -> Sim.notes("client").size() == 1 end)
  end)
end
