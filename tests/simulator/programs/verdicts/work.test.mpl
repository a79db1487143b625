@cluster pub fn sweep() -> Int = 1

test("a program whose only use of the store is clustered work has one") do
  Sim.run(1, fn ->
    Sim.start("a", Node.start_from_env)
    assert_eq(Sim.on("a", fn -> Env.get("MESH_STORE", "").starts_with("sqlite:") end), Ok(true))
  end)
end
