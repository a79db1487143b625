# The failed calls that a fault excuses. The tests whose names start with "fails" must fail.

service Slow do
  call Work(ms :: Int) :: Int do |state|
    Timer.sleep(ms)
    (state, 1)
  end
end

@sharded service Room do
  fn init(_name :: String) = 0

  call Score(ms :: Int) :: Int do |points|
    Timer.sleep(ms)
    (points + 1, points + 1)
  end
end

fn idle() = Timer.sleep(3600000)

# Lets a call on "a" time out after `ms`. It begins `pause` ms after `fault` has returned.
fn time_out(fault :: Fun() -> (), pause :: Int, ms :: Int) do
  Sim.run(1, fn ->
    Sim.start("a", idle)
    Sim.start("b", idle)
    Timer.sleep(10)
    fault()
    Timer.sleep(pause)
    let _ = Sim.on("a", fn -> Slow.work(Slow.start(), 600000, timeout: ms) end)
    Timer.sleep(ms)
  end)
end

fn restart() do
  Sim.crash("b")
  Sim.restart("b")
end

test("shortly after a restart") do
  time_out(restart, 25000, 100)
end

test("a long call that began shortly after a restart") do
  time_out(restart, 25000, 120000)
end

test("while faults are in force") do
  time_out(fn -> Sim.crash("b") end, 60000, 100)
  time_out(fn -> Sim.pause("b") end, 60000, 100)
  time_out(fn -> Sim.partition(["b"]) end, 60000, 100)
end

test("within two long leases") do
  time_out(
    fn ->
      Sim.start("c", %{"MESH_LEASE_MS" => "60000"}, idle)
      restart()
    end,
    100000,
    100
  )
end

test("fails long after all repairs") do
  time_out(
    fn ->
      Sim.pause("b")
      Sim.resume("b")
      Sim.pause("b")
      restart()
      Sim.deploy("b", idle)
      Sim.partition(["b"])
      Sim.outage(["b"])
      Sim.heal()
      Sim.skew("b", 1000)
      Sim.delay("b", 600000)
    end,
    35000,
    100
  )
end

actor player(machine :: String) do
  while true do
    let _ = Sim.on(machine, fn -> Room.score("red", 400) end)
  end
end

test("a call of a key that loses a conflict") do
  Sim.run(1, fn ->
    for name in ["a", "b"] do
      Sim.start(name, %{"MESH_NET_TICKTIME_MS" => "1000"}, Node.start_from_env)
    end
    Timer.sleep(500)
    for name in ["a", "a", "b", "b"] do
      spawn(player, name)
    end
    Sim.partition(["a"])
    Timer.sleep(3000)
    Sim.heal()
    Timer.sleep(6000)
  end)
end

test("a handler that a stop interrupts") do
  Sim.run(1, fn ->
    for name in ["a", "b"] do
      Sim.start(name, %{"MESH_SHUTDOWN_TIMEOUT_MS" => "1000"}, Node.start_from_env)
    end
    Timer.sleep(500)
    for key in 0..8 do
      spawn(fn -> Sim.on("a", fn -> Room.score("${key}", 4000) end).is_ok() end)
    end
    Timer.sleep(100)
    Sim.stop("b")
  end)
end
