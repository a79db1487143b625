import Counting

@python("accidents.block") fn block() -> ()

test("loops") do
  Sim.run(fn ->
    Sim.start("a", fn -> println("${Counting.collatz(27)}") end)
    Timer.sleep(1000)
  end)
end

actor ticker() do
  Timer.sleep(1000)
  ticker()
end

test("waits for ever") do
  Sim.run(fn ->
    Sim.start("a", fn -> spawn(ticker) end)
    receive do
      "never sent" -> ()
    end
  end)
end

test("blocks") do
  Sim.run(fn -> block() end)
end

actor spin() do
  receive do
    _ -> ()
    after 0 -> spin()
  end
end

test("spins") do
  Sim.run(fn ->
    Sim.start("a", fn -> spawn(spin) end)
    Timer.sleep(86400000)
  end)
end

fn outlast_the_limit() do
  Sim.start("a", fn -> spawn(ticker) end)
  Timer.sleep(1000 * 86400000)
end

test("truncated in each seed") do
  Sim.run(1, outlast_the_limit)
end

test("truncated in one seed") do
  Sim.run(2, fn ->
    if Random.int(0..2) == 1 do
      outlast_the_limit()
    end
  end)
end
