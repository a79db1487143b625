@sharded service Seat do
  fn init(_name :: String) = ()

  call Host() :: String do |state|
    (state, Node.self())
  end
end

test("the seed places the keys") do
  Sim.run(6, fn ->
    Sim.start("a", Node.start_from_env)
    Sim.start("b", Node.start_from_env)
    Timer.sleep(2000)
    let are_together = Sim.on("a", fn -> Seat.host("left") == Seat.host("right") end).unwrap()
    Sim.sometimes("the keys are together", are_together)
    Sim.sometimes("the keys are apart", not are_together)
  end)
end
