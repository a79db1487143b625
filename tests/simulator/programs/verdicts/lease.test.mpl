test("a program whose only use of the store is a lease shares one") do
  Sim.run(1, fn ->
    for name in ["a", "b"] do
      Sim.start(name, fn ->
        Node.start_from_env().unwrap()
        Lease.hold("writer", fn _ ->
          Sim.note("holder", "")
          Timer.sleep(60000)
        end)
      end)
    end
    Timer.sleep(2000)
    assert_eq(Sim.notes("holder").size(), 1)
  end)
end
