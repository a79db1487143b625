# The losers of name conflicts. The machines a and b register the same names before they connect.

from Nodes import connect, events, on, owner, start

fn note(text :: String) = Sim.note("event", text)

service Room do
  fn init() = 0

  terminate do |_|
    note("terminated")
  end
end

actor idle() do
  receive do
    :never -> ()
  end
end

actor helper(room :: Pid) do
  Process.link(room)
  idle()
end

actor observe(label :: String, pid :: Pid) do
  Process.monitor(pid)
  receive do
    (:down, _, _, reason) -> note("${label}: ${reason}")
  end
end

fn named(name :: String, pid :: Pid) -> Pid do
  if Global.register(name, pid) != 0 do
    note("${name} is taken")
  end
  pid
end

supervisor Rooms do
  child room do
    start: fn -> named("room", Room.start()) end
  end
end

service Desk do
  fn init() = 0

  # An exit signal would interrupt this handler.
  cast Work() do |n|
    Timer.sleep(2000)
    note("worked")
    n
  end

  terminate do |_|
    note("terminated")
  end
end

fn desk() -> Name<Desk> = Name.of("desk")

fn start_desk(has_extra_name :: Bool) -> Pid<Desk> do
  let pid = Desk.start()
  if has_extra_name do
    named("extra", pid)
    ()
  end
  pid
end

supervisor Strict(has_extra_name :: Bool) do
  max_restarts: 0
  child desk do
    start: fn -> Singleton.start(desk(), fn -> start_desk(has_extra_name) end) end
  end
end

# Runs `winner` on a and later `loser` on b, connects the two, and returns the events of b.
fn conflict(winner :: Fun() -> (), loser :: Fun() -> ()) -> List<String> do
  for (machine, register) in [("a", winner), ("b", loser)] do
    start(machine, %{"MESH_STORE" => ""})
    on(machine, register)
    Timer.sleep(100)
  end
  assert_eq(connect("b", "a"), 0)
  Timer.sleep(5000)
  assert_eq(events("a"), [])
  events("b")
end

fn watch(label :: String, pid :: Pid) do
  spawn(observe, label, pid)
  ()
end

test("the loser of a name gets an exit signal") do
  let register = fn ->
    let room = Room.start()
    Name.register(Name.of("room"), room).unwrap()
    watch("room", room)
    watch("helper", spawn(helper, room))
  end
  Sim.run(fn ->
    let seen = conflict(register, register)
    assert_eq(List.take(seen, 1), ["terminated"])
    # The two observers can run in either order.
    assert_eq(List.sort(List.drop(seen, 1)), ["helper: global_conflict", "room: global_conflict"])
  end)
end

test("a supervised loser is restarted") do
  let register = fn -> watch("supervisor", spawn(Rooms)) end
  Sim.run(fn ->
    assert_eq(conflict(register, register), ["terminated", "room is taken"])
    assert_eq(owner("b", "room"), "a")
  end)
end

test("a supervisor that loses stops its children") do
  Sim.run(fn ->
    let winner = fn -> watch("winner", named("rooms", spawn(idle))) end
    let loser = fn -> watch("supervisor", named("rooms", spawn(Rooms))) end
    assert_eq(conflict(winner, loser), ["terminated", "supervisor: global_conflict"])
  end)
end

test("main keeps running") do
  Sim.run(fn ->
    for machine in ["a", "b"] do
      Sim.start(machine, %{"MESH_DISCOVERY_SEED" => ""}, fn ->
        Node.start("${machine}@${machine}:4370", "a cookie for tests")
        named("main", Process.self())
        Timer.sleep(3000)
        note("runs")
      end)
      Timer.sleep(500)
    end
    assert_eq(connect("b", "a"), 0)
    Timer.sleep(5000)
    assert_eq((events("b"), owner("b", "main")), (["runs"], ""))
  end)
end

fn run_desk(has_extra_name :: Bool) do
  watch("supervisor", spawn(Strict, has_extra_name))
  Singleton.get(desk())
end

for has_extra_name in [false, true] do
  test("an instance stops gracefully, without a restart: ${has_extra_name}") do
    let winner = fn -> watch("winner", run_desk(has_extra_name)) end
    let loser = fn -> Desk.work(run_desk(has_extra_name)) end
    Sim.run(fn -> assert_eq(conflict(winner, loser), ["worked", "terminated"]) end)
  end
end

test("an instance that loses only another name is replaced, without a restart") do
  let winner = fn -> watch("winner", named("extra", spawn(idle))) end
  let loser = fn -> Desk.work(run_desk(true)) end
  Sim.run(fn -> assert_eq(conflict(winner, loser), ["worked", "terminated", "extra is taken"]) end)
end
