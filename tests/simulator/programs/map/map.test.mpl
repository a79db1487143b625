# `Node.map` on simulated machines. `d` is the driver, and the other machines have the role `worker`.

fn start(machine :: String) do
  let roles = if machine == "d" do
    ""
  else
    "worker"
  end
  Sim.start(machine, %{"MESH_NODE_ROLES" => roles}, fn -> Node.start_from_env().unwrap() end)
end

fn cluster(workers :: List<String>, check) do
  Sim.run(fn ->
    for machine in workers.append("d") do
      start(machine)
    end
    Sim.eventually("all have joined", 20000, fn ->
      on_driver(Node.list).length() == workers.length()
    end)
    check()
  end)
end

fn on_driver(f) = Sim.on("d", f).unwrap()

fn work(ms :: Int) -> Int do
  Sim.note("begun", "${ms}")
  Timer.sleep(ms)
  Sim.note("finished", "${ms}")
  ms
end

fn machines(key :: String) -> List<String> = Sim.history(key).map(fn ((machine, _)) -> machine end)

fn map_on_workers(items :: List<Int>) = on_driver(fn -> Node.map(items, work, role: "worker") end)

fn later(ms :: Int, action) do
  spawn(fn ->
    Timer.sleep(ms)
    action()
  end)
end

test("a node takes an item when it has a free slot") do
  cluster(["a", "b"], fn ->
    let items = [5000, 100, 101, 102, 103]
    assert_eq(map_on_workers(items), items.map(Ok))
    assert_eq(["a", "b"].map(fn m -> machines("begun").count(fn n -> n == m end) end).sort(), [
      1,
      4
    ])
    let begin = Timer.now_ms()
    assert(
      on_driver(fn -> Node.map(List.repeat(1000, 12), work, concurrency: 2) end).all(Result.is_ok)
    )
    assert_eq((Timer.now_ms() - begin) / 1000, 2)
  end)
end

test("a node that joins is used, and only the item of a lost node runs again") do
  cluster(["a", "b"], fn ->
    later(500, fn -> Sim.crash("a") end)
    later(600, fn -> Sim.stop("b") end)
    later(30000, fn -> start("c") end)
    let items = [1000, 1001, 1002, 1003]
    assert_eq(map_on_workers(items), items.map(Ok))
    assert_eq(machines("begun").sort(), ["a", "b", "c", "c", "c"])
  end)
end

test("an item that outlasts a graceful stop runs again") do
  cluster(["a"], fn ->
    later(500, fn -> Sim.stop("a") end)
    later(1000, fn -> start("b") end)
    assert_eq(map_on_workers([25000]), [Ok(25000)])
  end)
end

fn kill_node(n :: Int) -> Int do
  if n == 0 do
    Sim.note("begun", "")
    Node.disconnect(Node.list().find(fn name -> name.starts_with("d@") end).unwrap())
    Timer.sleep(1000)
  end
  n
end

test("an item runs at most three times") do
  cluster(["a", "b", "c", "e"], fn ->
    let results = on_driver(fn -> Node.map([0, 1], kill_node, role: "worker") end)
    assert_eq((results, machines("begun").length()), ([Err("noconnection"), Ok(1)], 3))
  end)
end

test("an item that kills its node does not fail its neighbours") do
  cluster(["a"], fn ->
    let results = on_driver(fn ->
      Node.map([0, 1, 2], fn n -> work(100 * n) + kill_node(n) end, role: "worker", concurrency: 3)
    end)
    assert_eq(results, [Err("noconnection"), Ok(101), Ok(202)])
  end)
end

# Returns the error of a map without a node. `Sim.on` would time out first.
fn error_without_node() -> String do
  on_driver(fn ->
    spawn(fn -> Sim.note("result", "${Node.map([1, 2], work, role: "worker")}") end)
    ()
  end)
  Timer.sleep(59900)
  assert_eq(Sim.history("result"), [])
  Timer.sleep(200)
  Sim.notes("result").get("d")
end

test("the items fail after 60 s without a node") do
  cluster([], fn ->
    let error = "Err(nonode: no node with the role `worker` has accepted an item for 60 s)"
    assert_eq(error_without_node(), "[${error}, ${error}]")
  end)
end

test("a node of another build is asked once") do
  cluster([], fn ->
    later(20000, fn -> Sim.start("old", %{"MESH_NODE_ROLES" => "worker"}, Sim.build("v1")) end)
    assert(error_without_node().contains("for 60 s (refused: undefined function"))
  end)
end

pub fn run_item(item :: Fun() -> Int) -> Int = item()

pub fn one() -> Int = 1

test("a node that refuses an item gets the other items") do
  cluster([], fn ->
    Sim.start("old", %{"MESH_NODE_ROLES" => "worker"}, Sim.build("v1"))
    later(20000, fn -> start("new") end)
    later(15000, fn -> Sim.crash("old") end)
    let results = on_driver(fn -> Node.map([fn -> work(2) end, one], run_item, role: "worker") end)
    assert_eq((results, machines("begun")), ([Ok(2), Ok(1)], ["new"]))
  end)
end

fn holding(value) = fn -> "${[value].length()}" end

fn unsendable() = holding(Regex.compile("a").unwrap())

fn fail_some(make :: Fun() -> String) do
  Sim.note("begun", "")
  case make() do
    "panic" -> panic("planned")
    "result" -> unsendable()
    _ -> make
  end
end

test("a panic, and an item or a result that cannot be sent, fail only that item") do
  cluster(["a"], fn ->
    Sim.allow_panic("planned")
    Sim.allow_panic("cannot send")
    let items = fn -> [fn -> "panic" end, unsendable(), fn -> "result" end, fn -> "fine" end] end
    let results = on_driver(fn ->
      Node.map(items(), fail_some, role: "worker").map(fn r -> r.map(fn f -> f() end) end)
    end)
    let text = "cannot send a value of type Regex to another node"
    assert_eq(results, [
      Err("panic: planned"),
      Err("panic: ${text}"),
      Err("refused: ${text}"),
      Ok("fine")
    ])
    assert_eq(machines("begun").length(), 3)
    let failure = Sim.on("d", fn ->
      let make = unsendable()
      Node.map([1], fn _ -> make() end)
    end)
    assert("${failure}".contains(text))
  end)
end

test("the exit of the caller stops the running items") do
  cluster(["a"], fn ->
    on_driver(fn ->
      let caller = spawn(fn -> Node.map([1000, 1000, 1000], work) end)
      Timer.sleep(500)
      Process.exit(caller, "shutdown")
    end)
    Timer.sleep(5000)
    assert_eq((machines("begun").sort(), machines("finished")), (["a", "d"], []))
  end)
end
