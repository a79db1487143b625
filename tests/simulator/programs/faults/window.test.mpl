# The bug: a crash between the two notes loses a payment. No random time would hit that window.
fn pay_forever() do
  Timer.sleep(Random.int(50..150))
  Sim.note("charged", "")
  Sim.note("recorded", "")
  pay_forever()
end

test("each charge is recorded") do
  Sim.run(fn ->
    for name in ["a", "b", "c"] do
      Sim.start(name, pay_forever)
    end
    # One list of statements must replace both rounds.
    for _ in 0..2 do
      Sim.chaos(5000)
    end
    Sim.stop("a")
    Sim.stop("b")
    Sim.stop("c")
    assert_eq(Sim.history("charged").length(), Sim.history("recorded").length())
  end)
end
