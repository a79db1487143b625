import Counting

test("loops") do
  Sim.run(fn ->
    Sim.start("a", fn -> println("${Counting.collatz(27)}") end)
    Timer.sleep(1000)
  end)
end
