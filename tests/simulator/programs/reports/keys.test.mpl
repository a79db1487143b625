@sharded service Room do
  fn init(name :: String) = 0

  call Join(ms :: Int) :: Int do |count|
    Timer.sleep(ms)
    (count + 1, count + 1)
  end

  cast Leave() do |count|
    count - 1
  end

  cast Close() do |count|
    Service.stop(self())
    count
  end
end

fn names() = ["red", "green", "blue", "gray"]

fn host() = Node.start_from_env().unwrap()

fn visit() do
  for name in names() do
    Room.join(name, 0)
  end
end

test("keys move and lose their state") do
  Sim.run(1, fn ->
    Sim.always("has no result", fn -> Sim.history("result") == [] end)
    Sim.start("a", host)
    Timer.sleep(100)
    Sim.on("a", visit).unwrap()
    Sim.start("b", host)
    Timer.sleep(1000)
    Sim.on("a", fn ->
      for name in names() do
        let _ = Room.monitor(name, name)
        Room.leave(name)
      end
      visit()
      Room.close("red")
      Service.attempt(fn -> Room.join("blue", 300, timeout: 100) end).is_err()
    end).unwrap()
    Timer.sleep(500)
    Sim.crash("b")
    Timer.sleep(10)
    Sim.note("result", "none")
  end)
end

test("deadlock") do
  Sim.run(1, fn ->
    Room.join("red", 0)
    receive do
      "never" -> ()
    end
  end)
end
