# The rules that need no cluster. Outside a simulation, an idle key also takes calls directly.

from Machines import idler

fn news() -> Group<Int> = Group.of("news")

@sharded service Room do
  fn init(_id :: Int) = 0

  call Me() :: Pid<Int> do |count|
    (count, self())
  end

  call Divide(n :: Int) :: Int do |count|
    (count + 1, (count + 1) / n)
  end

  call Link(pid :: Pid) :: () do |count|
    (count, Process.link(pid))
  end

  call LinkOwn() :: () do |count|
    Process.link(self())
    let me = self()
    let child = Job.await(Job.async(fn -> spawn(idler) end)).unwrap()
    Process.link(child)
    Process.unlink(child)
    Job.await(Job.async(fn -> (Process.link(me), Process.unlink(me)) end)).unwrap()
    (count, ())
  end

  call Join(pid :: Pid<Int>) :: () do |count|
    Process.limit(pid, 10)
    (count, Group.join(news(), pid))
  end

  call Leave() :: () do |count|
    (count, Group.leave(news(), self()))
  end

  call IsAlive(pid :: Pid) :: Bool do |count|
    (count, Process.alive(pid))
  end

  receive do |count|
    n -> count + n
  end
end

fn assert_panics(text :: String, function) do
  case Job.await(Job.async(function)) do
    Ok(_) -> panic("no panic with ${text}")
    Err(message) -> assert_eq((message, message.contains(text)), (message, true))
  end
end

test("a panic in a direct call keeps the state") do
  assert_eq([Room.divide(1, 1), Room.divide(1, 1)], [1, 2])
  assert(Service.attempt(fn -> Room.divide(1, 0) end).is_err())
  assert_eq(Room.divide(1, 1), 3)
end

test("the pid of a key cannot be registered") do
  assert_panics("is a key, which cannot have a name", fn ->
    Process.register("room", Room.me(1))
  end)
  assert_panics("is a key, which cannot have a name", fn -> Global.register("room", Room.me(1)) end)
end

test("only the key itself can pass its pid to Group.join, Group.leave and Process.limit") do
  let (pid, text) = (Room.me(1), "only the key itself can pass its pid")
  assert_panics(text, fn -> Group.join(news(), pid) end)
  assert_panics(text, fn -> Group.leave(news(), pid) end)
  assert_panics(text, fn -> Process.limit(pid, 10) end)
  assert_panics(text, fn -> Room.join(2, pid) end)
  Room.join(1, pid)
  Room.join(1, pid)
  Group.publish(news(), 10)
  assert_eq(Group.members(news()), [pid])
  Room.leave(1)
  Group.publish(news(), 100)
  assert_eq((Group.members(news()), Room.divide(1, 1)), ([], 11))
end

test("the list of keys includes those of the caller's node") do
  Room.me(2)
  Room.me(1)
  assert_eq(Room.keys(), [1, 2])
end

test("a key leaves its groups when it stops") do
  Room.join(1, Room.me(1))
  Service.stop(Room.me(1))
  assert_eq(Group.members(news()), [])
end

test("a key can be linked only with processes that it has started") do
  let (pid, text) = (Room.me(1), "Use `Process.monitor`")
  assert_panics(text, fn -> Process.link(pid) end)
  assert_panics(text, fn -> Room.link(1, spawn(idler)) end)
  assert_panics(text, fn -> Room.link(2, pid) end)
  Room.link_own(1)
  assert_eq((Room.me(1), Process.info(pid).get("links")), (pid, ""))
end

test("a key knows its current pid from an earlier one") do
  let old = Room.me(1)
  Service.stop(old)
  let new = Room.me(1)
  send(old, 10)
  assert_eq((Room.is_alive(1, old), Room.is_alive(1, new), Room.divide(1, 1)), (false, true, 1))
  assert_eq([old, new].map(fn pid -> Process.list().contains(pid) end), [false, true])
end
