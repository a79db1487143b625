@python("ordinary.run") fn run(name :: String) -> ()

test("timestamps") do
  Sim.run(1, fn -> run("timestamps") end)
end

test("paths") do
  Sim.run(1, fn -> run("paths") end)
end

test("owners") do
  Sim.run(1, fn -> run("owners") end)
end

test("temporary") do
  Sim.run(1, fn -> run("temporary") end)
end

test("log") do
  Sim.run(1, fn -> run("log") end)
end

test("library") do
  Sim.run(1, fn -> run("library") end)
end

test("extension") do
  Sim.run(1, fn -> run("extension") end)
end
