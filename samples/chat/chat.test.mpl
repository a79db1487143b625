from Rooms import Room, erase

fn page(room :: String, before :: Int?, text :: String) = Watch.get(Room.page(room, before, text)).messages
  .map(Option.unwrap)

fn ids(before :: Int?, text :: String) = page("lobby", before, text).map(fn m -> m.id end)

fn authors(room :: String) = page(room, None, "").map(fn m -> m.user end)

fn newest_first(start :: Int, stop :: Int) = List.collect(start..stop).reverse()

# Ann writes the messages with even ids, and Bob the others.
fn talk(count :: Int) do
  for id in 0..count do
    Room.say("lobby", ["ann", "bob"].get(id % 2), "Message ${id}")
  end
end

test("a room pages through its history after a restart") do
  talk(120)
  Entity.restart()
  assert_eq(ids(None, ""), newest_first(70, 120))
  assert_eq(ids(Some(70), ""), newest_first(20, 70))
  assert_eq(ids(Some(20), ""), newest_first(0, 20))
  assert_eq(ids(Some(0), ""), [])
  assert_eq(ids(Some(-1), ""), [])
  assert_eq(ids(Some(1000), ""), newest_first(70, 120))
end

test("ids stay the same while messages arrive and are erased") do
  talk(120)
  Room.erase("lobby", "bob")
  Room.say("lobby", "bob", "I am back")
  assert_eq(ids(Some(70), ""), newest_first(0, 70).filter(fn id -> id % 2 == 0 end))
  assert_eq(ids(None, "").take(2), [120, 118])
  assert_eq(ids(None, "").length(), 50)
end

test("a search ignores case, and returns at most 50 messages") do
  talk(120)
  assert_eq(ids(None, "MESSAGE 7"), newest_first(70, 80).append(7))
  assert_eq(ids(None, "message"), newest_first(70, 120))
  assert_eq(ids(Some(70), "message 7"), [7])
  assert_eq(ids(None, ".*"), [])
end

test("a repeated send is stored once, and does not undo an erasure") do
  Room.say("lobby", "ann", "Hello", id: "first")
  Room.say("lobby", "ann", "Hello", id: "first")
  assert_eq(authors("lobby"), ["ann"])
  Room.erase("lobby", "ann")
  Room.say("lobby", "ann", "Hello", id: "first")
  assert_eq(authors("lobby"), [])
end

test("an erasure reaches every room although all nodes crash") do
  let machines = ["a", "b"]
  let rooms = for number in 0..12 do
    "room ${number}"
  end
  let count = fn user ->
    Sim.on("a", fn -> rooms.count(fn room -> authors(room).contains(user) end) end)
  end
  Sim.run(5, fn ->
    for machine in machines do
      Sim.start(machine, Sim.build("."))
    end
    Timer.sleep(3000)
    Sim.on("a", fn ->
      for room in rooms do
        Room.say(room, "ann", "Hello")
        Room.say(room, "bob", "Hello")
      end
      Workflow.start("erasure", erase, "ann")
      ()
    end).unwrap()
    Timer.sleep(Random.int(0..20))
    machines.map(Sim.crash)
    machines.map(Sim.restart)
    Timer.sleep(1000)
    Sim.eventually("no room has a message of Ann", 60000, fn -> count("ann") == Ok(0) end)
    assert_eq(count("bob"), Ok(12))
  end)
end
