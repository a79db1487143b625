# A callback whose result is dropped can be sent to another node, like the function that it wraps.

fn show(action :: Fun(Int) -> ()) -> String = "${action(1)}"

fn remotely(action :: Fun(Int) -> ()) = Node.call("a@a:4370", show, action)

fn slow(n :: Int) -> Int do
  Timer.sleep(1)
  n
end

test("the other node gets no result from the callback") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> Node.start_from_env().unwrap() end)
    Sim.start("b", fn ->
      Node.start_from_env().unwrap()
      Timer.sleep(500)
      let step = 2
      assert_eq(remotely(fn n -> n + step end), Ok("()"))
      assert_eq(remotely(slow), Ok("()"))
      assert_eq(Node.call("a@a:4370", show, slow), Ok("()"))
      println("all calls have returned")
    end)
    Timer.sleep(1500)
  end)
end
