actor writer(name :: String) do
  for turn in 0..4 do
    Sim.note(name, "${turn}")
    Timer.sleep(Random.int(0..3))
  end
end

test("interleaves") do
  Sim.run(40, fn ->
    for machine in ["a", "b"] do
      Sim.start(machine, fn ->
        spawn(writer, "x")
        spawn(writer, "y")
      end)
    end
    Timer.sleep(1000)
  end)
end

test("fails in some seeds") do
  Sim.run(fn -> assert(Random.int(0..8) != 0) end)
end
