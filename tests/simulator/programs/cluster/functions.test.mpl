# Function values between simulated nodes.

from Nodes import connect, node, on, start

fn double(n :: Int) -> Int = 2 * n

fn compose(first, second) = fn value -> second(first(value)) end

actor runner() do
  receive do
    function -> Sim.note("result", "${function(20)} on ${Node.self()}")
  end
end

test("functions that a machine has copied from the test can go on to another node") do
  let step = 1
  let (named, library, closure) = (double, Int.to_string, fn n -> n + step end)
  Sim.run(fn ->
    for machine in ["a", "b"] do
      start(machine, %{})
    end
    assert_eq(connect("b", "a"), 0)
    let function = compose(compose(named, closure), library)
    assert_eq(on("b", fn -> Node.call(node("a"), function, 3) end), Ok("7"))
    on("b", fn -> send(Node.spawn(node("a"), runner), function) end)
    Sim.eventually("the message arrives", 1000, fn ->
      Sim.history("result") == [("a", "41 on a@a:4370")]
    end)
  end)
end
