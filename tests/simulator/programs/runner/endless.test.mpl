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
