# Healthy peers stay connected. The tick time is 15 seconds.

from Nodes import connect, events, node, on, start, watch

actor drain() do
  receive do
    _ -> drain()
  end
end

fn stream(from :: String, to :: String) do
  on(from, fn ->
    Timer.send_every(Node.spawn(node(to), drain), 500, 1)
    ()
  end)
end

for (sender, receiver) in [("a", "b"), ("b", "a")] do
  test("a node that only sends keeps a peer with a longer tick time: ${sender}") do
    Sim.run(fn ->
      start(sender, %{})
      start(receiver, %{"MESH_NET_TICKTIME_MS" => "60000"})
      assert_eq(connect("a", "b"), 0)
      watch("a", "b")
      stream(sender, receiver)
      Timer.sleep(60000)
      assert_eq(events("a"), [])
    end)
  end
end

for (stalled, has_traffic) in [("a", false), ("b", false), ("a", true), ("b", true)] do
  test("a stall below 5/8 of the tick time is safe: ${stalled}, ${has_traffic}") do
    Sim.run(fn ->
      start("a", %{})
      start("b", %{})
      assert_eq(connect("a", "b"), 0)
      watch("a", "b")
      if has_traffic do
        stream("a", "b")
      end
      # The stalls begin in every phase of the heartbeats.
      for step in 1..14 do
        Timer.sleep(step * 460)
        Sim.pause(stalled)
        Timer.sleep(9370)
        Sim.resume(stalled)
      end
      Timer.sleep(1000)
      assert_eq(events("a"), [])
    end)
  end
end
