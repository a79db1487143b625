@python("eager.compute") fn compute() -> Int

test("imports") do
  Sim.run(1, fn -> assert_eq(compute(), 200) end)
end
