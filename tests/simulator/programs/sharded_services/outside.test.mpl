from Cells import Cell

test("a key outside the machines") do
  Sim.run(1, fn ->
    Sim.start("a", Node.start_from_env)
    Cell.add(1, 1)
  end)
end
