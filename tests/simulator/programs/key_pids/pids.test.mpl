from Rooms import Event, Room, news

# With two nodes, b owns this key in the seeds 3 and 4.
fn name() = "mint"

fn host() = Node.start_from_env().unwrap()

fn start(machine :: String) do
  Sim.start(machine, host)
  Timer.sleep(1000)
end

test("a pid follows its key") do
  Sim.run(fn ->
    start("a")
    let pid = Sim.on("a", fn -> Room.address(name()) end).unwrap()
    Sim.on("a", fn ->
      send(pid, Tick(1))
      Room.listen(name())
      Timer.sleep(10)
      Room.share(name(), 60)
    end).unwrap()
    let answer = Job.async(fn -> Sim.on("a", fn -> Room.await(name(), timeout: 9000) end) end)
    Timer.sleep(100)
    start("b")
    assert_eq(Sim.on("b", fn -> Room.address(name()) end), Ok(pid))
    Sim.on("a", fn ->
      send(pid, Tick(10))
      Group.publish(news(), Tick(100))
      send(pid, Release)
    end).unwrap()
    assert_eq(Job.await(answer), Ok(Ok(112)))
    Sim.on("a", fn ->
      send(pid, Release)
      Service.stop(pid)
      send(pid, Tick(1000))
    end).unwrap()
    Timer.sleep(100)
  end)
end

test("a slow call") do
  Sim.run(fn ->
    start("a")
    Sim.on("a", fn ->
      Room.share(name(), 60)
      Timer.sleep(10)
      assert(Service.attempt(fn -> Room.nap(name(), 7000) end).is_err())
    end).unwrap()
  end)
end

test("a crash loses an idle key") do
  Sim.run(fn ->
    start("a")
    Sim.on("a", fn -> Room.share(name(), 1) end).unwrap()
    start("b")
    Sim.crash("b")
    Timer.sleep(100)
  end)
end

test("a publication misses a key") do
  Sim.run(fn ->
    start("a")
    Sim.on("a", fn -> Room.listen(name()) end).unwrap()
    Sim.start("b", fn -> Timer.sleep(1000) end)
    Sim.on("b", fn ->
      assert_eq(Node.start("lonely@b:4371", "another-cookie-0123456789"), 0)
      Group.publish(news(), Tick(1))
    end).unwrap()
  end)
end

test("an allowed panic") do
  Sim.run(fn ->
    Sim.allow_panic("division by zero")
    start("a")
    let total = Sim.on("a", fn ->
      Room.share(name(), 2)
      assert(Service.attempt(fn -> Room.share(name(), 0) end).is_err())
      Room.share(name(), 2)
    end)
    assert_eq(total, Ok(60))
  end)
end

test("a blocked key") do
  Sim.run(fn ->
    Sim.start("a", Sim.build("v1"))
    Timer.sleep(1000)
    Sim.on("a", fn -> Room.share(name(), 1) end).unwrap()
    start("b")
    Sim.stop("a")
    Timer.sleep(1000)
    Sim.on("b", fn ->
      Room.listen(name())
      assert(Service.attempt(fn -> Room.share(name(), 1) end).is_err())
    end).unwrap()
  end)
end
