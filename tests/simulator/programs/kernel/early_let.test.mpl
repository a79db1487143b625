# Only a machine reads `late` before its initialization.
let held = [fn -> late end]

let early = if Env.get("MESH_NODE_NAME", "") == "" do
  0
else
  List.head(held)()
end

let late = 5

test("early read") do
  Sim.run(1, fn do
    Sim.start("a", fn -> println("${early}") end)
    Timer.sleep(1000)
  end)
end
