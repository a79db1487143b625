test("faults") do
  Sim.run(1, fn ->
    for name in ["a", "b", "c"] do
      Sim.start(name, fn ->
        while true do
          Timer.sleep(1700)
          Sim.note("tick", name)
        end
      end)
    end
    Sim.chaos(20000, [:cut])
  end)
end
