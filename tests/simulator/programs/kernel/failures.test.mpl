# Each of these tests fails. A comment marks the line that the report must name.
actor idle() do
  receive do  # idle
    _ -> ()
  end
end

actor careless() do
  receive do
    _ -> ()
  end

  terminate do
    panic("no cups")  # terminate
  end
end

@python("lenient.swallow") fn swallow(function :: Fun() -> ()) -> ()

fn serve() = Timer.sleep(86400000)

fn run(function) = Sim.run(1, function)

test("panic") do
  run(fn ->
    Sim.allow_panic("no coffee")
    Sim.start("a", fn -> panic("no tea") end)  # panic
    serve()
  end)
end

test("terminate") do
  run(fn ->
    Sim.start("a", fn -> spawn(careless) end)
    serve()
  end)
end

test("assertion") do
  run(fn ->
    Sim.allow_panic("assert")
    Sim.start("a", fn -> assert(1 > 2) end)  # assertion
    serve()
  end)
end

test("own panic") do
  run(fn ->
    Sim.allow_panic("no tea")
    panic("no tea")  # own panic
  end)
end

test("exit") do
  run(fn -> exit(0) end)  # exit
end

test("exit status") do
  run(fn ->
    Sim.start("a", fn -> exit(3) end)  # exit status
    serve()
  end)
end

test("invalid setting") do
  Sim.run(1, fn ->  # invalid setting
    Sim.start("a", %{"MESH_NET_TICKTIME_MS" => "5s"}, serve)
    serve()
  end)
end

test("main is killed") do
  run(fn ->
    Sim.start("a", fn -> (Process.exit(Process.self(), "kill"), serve()) end)  # main is killed
    serve()
  end)
end

test("early return") do
  Sim.run(1, fn -> Sim.start("a", fn -> assert(false) end) end)  # early return
end

test("always at the end") do
  run(fn ->
    Sim.always("early", fn -> Timer.now_ms() < 100 end)  # always at the end
    serve()
  end)
end

test("always") do
  run(fn ->
    Sim.always("calm", fn -> Sim.notes("mood") != %{"a" => "angry"} end)  # always
    Sim.start("a", fn ->
      Sim.note("mood", "angry")
      Sim.note("mood", "calm")
    end)
    serve()
  end)
end

test("always after a fault") do
  run(fn ->
    Sim.start("a", fn -> [Sim.note("up", "yes"), serve()] end)
    Timer.sleep(10)
    Sim.always("up", fn -> Sim.notes("up").size() == 1 end)  # always after a fault
    Sim.crash("a")
  end)
end

test("always waits") do
  run(fn -> Sim.always("slow", fn -> serve() == () end) end)  # always waits
end

test("always on a machine") do
  run(fn ->
    Sim.start("a", fn -> Sim.always("true", fn -> true end) end)  # always on a machine
    serve()
  end)
end

test("eventually") do
  run(fn -> Sim.eventually("never", 2500, fn -> false end) end)  # eventually
end

test("late answer") do
  run(fn -> Sim.eventually("soon", 100, fn -> serve() == () end) end)  # late answer
end

test("no answer") do
  run(fn -> Sim.eventually("soon", 100, fn -> Timer.sleep(1000000000) != () end) end)  # no answer
end

test("swallowed assertion") do
  run(fn -> swallow(fn -> assert(2 > 3) end) end)  # swallowed assertion
end

test("negative duration") do
  run(fn -> Sim.eventually("never", -1, fn -> true end) end)  # negative duration
end

test("deadlock") do
  run(fn ->
    spawn(idle)
    receive do  # deadlock
      _ -> ()
    end
  end)
end

test("captured pid") do
  run(fn ->
    let helpers = [spawn(idle)]
    Sim.start("a", fn -> helpers.length() end)  # captured pid
  end)
end

test("returned pid") do
  run(fn ->
    Sim.start("a", serve)
    Sim.on("a", fn -> spawn(idle) end)  # returned pid
  end)
end

test("unknown machine") do
  run(fn ->
    Sim.start("a", serve)
    Sim.crash("test")  # unknown machine
  end)
end

test("duplicate machine") do
  run(fn ->
    Sim.start("a", serve)
    Sim.start("a", serve)  # duplicate machine
  end)
end

test("invalid name") do
  run(fn -> Sim.start("../a", serve) end)  # invalid name
end

test("invalid variable") do
  run(fn -> Sim.start("a", %{"A=B" => ""}, serve) end)  # invalid variable
end

test("nested") do
  run(fn -> Sim.run(fn -> () end) end)  # nested
end

test("outside") do
  Sim.note("ignored", "yes")
  Sim.sometimes("ignored", false)
  Sim.crash("a")  # outside
end
