@sharded service Room do
  fn init(_name :: String) = 0

  call Score() :: Int do |points|
    (points + 1, points + 1)
  end
end

# A restarted machine runs for a while before it joins.
fn node() do
  Timer.sleep(400)
  Node.start_from_env().unwrap()
end

test("a room keeps its points in random stops") do
  Sim.run(fn ->
    for name in ["a", "b"] do
      Sim.start(name, node)
    end
    Timer.sleep(1000)
    assert_eq(Sim.on("a", fn -> Room.score("red") end), Ok(1))
    for _ in 0..3 do
      Sim.chaos(300, [:stop])
    end
    Timer.sleep(1000)
    assert_eq(Sim.on("a", fn -> Room.score("red") end), Ok(2))
  end)
end
