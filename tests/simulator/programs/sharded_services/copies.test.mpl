# A copy of a key that nothing has written to loses against the one that has the data.

from Machines import on_web, start

@sharded(role: "host") service Room do
  fn init(key :: Int) do
    case key % 4 do
      0 -> Room.tick(key, after: 500)
      1 -> Room.load(key)
      2 -> Timer.send_after(self(), 500, "again")
      _ ->
        Timer.send_every(self(), 500, "tick")
        ()
    end
    ("", 0)
  end

  cast Tick() do |(text, ticks)|
    Room.tick(Service.key(), after: 500)
    (text, ticks + 1)
  end

  cast Load() do |(text, _)|
    (text, 100)
  end

  cast Write(new :: String) do |(_, ticks)|
    (new, ticks)
  end

  call Read() :: String do |(text, ticks)|
    ((text, ticks), text)
  end

  call Pid() :: Pid<String> do |state|
    (state, self())
  end

  watch Text() :: String do |(text, _)|
    text
  end

  receive do |(text, ticks)|
    "again" ->
      Timer.send_after(self(), 500, "again")
      (text, ticks + 1)
    "tick" -> (text, ticks + 1)
    new -> (new, ticks)
  end
end

fn keys() = (0..24).to_list()

actor page(key :: Int) do
  Watch.subscribe(Room.text(key), fn text -> text end)
  Timer.sleep(60000)
end

# Write to each key, run `use` on it while `c` is paused, and return the texts afterwards.
fn texts_after(write, use) do
  start(["a", "b", "c"])
  on_web(fn -> keys().map(write) end)
  Timer.sleep(1000)
  Sim.pause("c")
  Timer.sleep(20000)
  on_web(fn -> keys().map(use).length() end)
  Timer.sleep(2000)
  Sim.resume("c")
  Timer.sleep(5000)
  on_web(fn -> keys().map(Room.read).uniq() end)
end

fn write(key :: Int) = Room.write(key, "old")

test("a watcher does not erase a key that ticks") do
  Sim.run(fn -> assert_eq(texts_after(write, fn key -> spawn(page, key) end), ["old"]) end)
end

test("a read that returns an equal state does not erase a key that only messages have changed") do
  Sim.run(fn ->
    assert_eq(texts_after(fn key -> send(Room.pid(key), "old") end, Room.read), ["old"])
  end)
end

test("the larger side wins if both have written") do
  Sim.run(fn -> assert_eq(texts_after(write, fn key -> Room.write(key, "new") end), ["new"]) end)
end
