# Global names, sends, monitors and timers. The heal causes a conflict of names.
fn join(me :: String) do
  Node.start("n@${me}:4000", "a long and random secret")
  for other in ["a", "b", "c"] when other != me do
    Node.connect("n@${other}:4000")
  end
  Timer.sleep(1000)
end

actor leader() do
  receive do
    (from, n) -> send(from, n + 1)
  end
  leader()
end

actor campaign() do
  let mine = spawn(leader)
  if Global.register("leader", mine) == 0 do
    Sim.note("role", "leader")
  else
    Process.exit(mine, "kill")
  end
  let boss = Global.whereis("leader")
  Process.monitor(boss)
  follow(boss)
end

actor follow(boss :: Pid) do
  receive do
    (:down, _, _, _) ->
      Sim.note("role", "follower")
      Timer.sleep(Random.int(10..200))
      campaign()
    _ -> follow(boss)
    after 60000 ->
      if Global.whereis("leader") != boss do
        Process.exit(boss, "kill")
      end
      send(boss, (Process.self(), Random.int(0..1000)))
      follow(boss)
  end
end

fn leaders() = Sim.notes("role").values().filter(fn role -> role == "leader" end).length()

test("three nodes survive a partition and a crash in two hours") do
  Sim.run(fn ->
    for name in ["a", "b", "c"] do
      Sim.start(name, fn ->
        join(name)
        spawn(campaign)
      end)
    end
    Timer.sleep(600000)
    Sim.partition(["a"])
    Timer.sleep(1800000)
    assert_eq(leaders(), 2)
    Sim.heal()
    Timer.sleep(1200000)
    Sim.crash("b")
    Timer.sleep(600000)
    Sim.restart("b")
    Timer.sleep(3000000)
    assert_eq(leaders(), 1)
  end)
end
