# Cookie rotation, weak cookies and cluster names.

from Nodes import connect, node, on, peers

@python("os.chmod") fn chmod(path :: String, mode :: Int) -> ()

let old = "the cookie before the rotation"

let new = "the cookie after the rotation"

fn write(path :: String, cookie :: String) do
  File.write(path, cookie).unwrap()
  chmod(path, 384)
end

fn boot(machine :: String) do
  let env = %{"MESH_DISCOVERY_SEED" => "", "MESH_CLUSTER_COOKIE_FILE" => "cookie"}
  Sim.start(machine, env.put("MESH_CONNECT", "a"), fn -> Timer.sleep(3600000) end)
  on(machine, fn -> write("cookie", old) end)
end

fn member(machine :: String) do
  boot(machine)
  on(machine, fn -> Node.start(node(machine), Node.read_cookie("cookie").unwrap()) end)
end

fn one_by_one(machines :: List<String>, step :: Fun() -> ()) do
  for machine in machines do
    on(machine, step)
    Timer.sleep(10000)
  end
end

test("a slow rotation closes no connection") do
  Sim.run(fn ->
    let members = ["a", "b", "c"]
    members.map(member)
    assert_eq([connect("a", "b"), connect("c", "a")], [0, 0])
    ["x", "y"].map(boot)
    on("x", fn -> Node.start_client_from_env().unwrap() end)
    on("y", fn -> Node.start_client("a", Node.read_cookie("cookie").unwrap()).unwrap() end)
    one_by_one(members, fn -> write("cookie.also", new) end)
    one_by_one(["x", "y"] ++ members, fn -> write("cookie", new) end)
    one_by_one(members, fn -> write("cookie.also", old) end)
    one_by_one(members, fn -> File.delete("cookie.also").unwrap() end)
    assert_eq(members.map(fn machine -> peers(machine).length() end), [2, 2, 2])
  end)
end

test("removing a cookie closes every connection that knows only that one") do
  Sim.run(fn ->
    ["a", "b", "c"].map(member)
    assert_eq([connect("a", "b"), connect("c", "a")], [0, 0])
    boot("x")
    on("x", fn -> Node.start_client("a", old).unwrap() end)
    one_by_one(["a"], fn -> write("cookie", new) end)
    assert_eq(peers("a"), [])
  end)
end

test("a node that misses a slow rotation does not separate the others") do
  Sim.run(fn ->
    let rotated = ["d", "c", "b"]
    (["a"] ++ rotated).map(member)
    assert_eq(["b", "c", "d"].map(fn machine -> connect(machine, "a") end), [0, 0, 0])
    one_by_one(rotated, fn -> write("cookie.also", new) end)
    one_by_one(rotated, fn ->
      write("cookie", new)
      write("cookie.also", old)
    end)
    one_by_one(["d"], fn -> File.delete("cookie.also").unwrap() end)
    for _ in 0..60 do
      Timer.sleep(1000)
      assert_eq(peers("d"), [node("b"), node("c")])
    end
    assert_eq(peers("a"), [])
  end)
end

test("nodes start with weak cookies, and one gets a weak cookie later") do
  Sim.run(fn ->
    Sim.start("a", fn -> Node.start("n@a:1", "a long and random secret") end)
    Sim.start("b", fn -> Node.start("n@localhost:1", "short") end)
    member("c")
    one_by_one(["c"], fn -> write("cookie.also", "short") end)
    Sim.start("d", %{"MESH_NODE_BIND" => "127.0.0.1"}, fn -> Node.start("n@d:1", "short") end)
    Sim.start("e", %{"MESH_NODE_BIND" => "0.0.0.0"}, fn -> Node.start("n@localhost:1", "short") end)
    Timer.sleep(1000)
  end)
end

test("two named clusters with one cookie and one seed stay apart") do
  Sim.run(fn ->
    for (machine, cluster) in [("a", "live"), ("b", "staging"), ("c", "live")] do
      Sim.start(machine, %{"MESH_CLUSTER_NAME" => cluster}, fn ->
        Sim.note("mode", Node.start_from_env().unwrap().mode)
      end)
    end
    Sim.eventually("the nodes start", 5000, fn -> Sim.notes("mode").size() == 3 end)
    assert(connect("b", "a") != 0)
    assert_eq(["a", "b", "c"].map(peers), [[node("c")], [], [node("a")]])
    Sim.start("x", %{"MESH_CLUSTER_NAME" => "staging"}, fn -> Timer.sleep(3600000) end)
    let join = fn machine ->
      on("x", fn -> Node.start_client(machine, Env.get("MESH_CLUSTER_COOKIE", "")) end)
    end
    assert("${join("a")}".contains("is `live` on that node and `staging` here"))
    assert(join("b").is_ok())
  end)
end
