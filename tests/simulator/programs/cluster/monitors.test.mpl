# Monitors that deliver a message of the caller's own type, for processes on other nodes.

from Nodes import await_event, connect, events, node, on, start

type Event do
  Exited(String)
  Lost(String)
end

actor idle() do
  receive do
    :stop -> ()
  end
end

actor watcher(other :: String) do
  let (stopped, running) = (Node.spawn(other, idle), Node.spawn(other, idle))
  Process.monitor(stopped, Exited("stopped"))
  Process.monitor(running, Exited("running"))
  Node.monitor(Node.of(running), Lost(Node.of(running)))
  send(stopped, :stop)
  while true do
    receive do
      Exited(name) | Lost(name) -> Sim.note("event", name)
      _ -> Sim.note("event", "a system message")
    end
  end
end

test("typed monitors report a remote exit and each loss of a node") do
  Sim.run(fn ->
    start("a", %{})
    start("b", %{})
    on("a", fn do
      spawn(watcher, node("b"))
      ()
    end)
    await_event("a", "stopped", 1000)
    for _ in 0..2 do
      assert_eq(connect("a", "b"), 0)
      assert_eq(on("a", fn -> Node.disconnect(node("b")) end), 0)
    end
    Sim.eventually("both losses arrive", 1000, fn -> events("a").length() >= 4 end)
    assert_eq(events("a"), ["stopped", "running", node("b"), node("b")])
  end)
end
