from Rooms import Room

fn host() = Node.start_from_env().unwrap()

test("a panic that the key survives") do
  Sim.run(1, fn ->
    Sim.start("a", host)
    let _ = Sim.on("a", fn -> Service.attempt(fn -> Room.share("red", 0) end).is_err() end)
  end)
end

test("a pid outside the machines") do
  Sim.run(1, fn ->
    Sim.start("a", host)
    let pid = Sim.on("a", fn -> Room.address("red") end).unwrap()
    assert(not Process.alive(pid))
  end)
end
