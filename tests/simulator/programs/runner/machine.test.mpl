import Counting

test("starts a machine") do
  Sim.run(2, fn ->
    Sim.start("a", Counting.on_a_machine)
    Timer.sleep(1000)
  end)
end

test("pauses") do
  Sim.run(3, fn ->
    let answer = 6 * Random.int(7..8)
    Debug.break()
    assert_eq(answer, 42)
  end)
end
