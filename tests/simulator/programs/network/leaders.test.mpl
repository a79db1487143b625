# Three nodes elect a leader by a global name, which is wrong during a partition.

actor leader() do
  receive do
    (from, n) -> send(from, n + 1)
  end
  leader()
end

actor campaign(every :: Int) do
  let candidate = spawn(leader)
  if Global.register("leader", candidate) == 0 do
    Sim.note("role", "leader")
  else
    Process.exit(candidate, "kill")
    Sim.note("role", "follower")
  end
  let winner = Global.whereis("leader")
  Process.monitor(winner)
  follow(winner, every)
end

actor follow(winner :: Pid, every :: Int) do
  receive do
    (:down, _, _, _) ->
      Sim.note("role", "follower")
      Timer.sleep(Random.int(10..200))
      campaign(every)
    _ -> follow(winner, every)
    after every -> if Global.whereis("leader") == winner do
      send(winner, (Process.self(), Random.int(0..1000)))
      follow(winner, every)
    else
      campaign(every)
    end
  end
end

fn start_cluster(every :: Int) do
  for name in ["a", "b", "c"] do
    Sim.start(name, fn ->
      Node.start("n@${name}:4000", "a long and random secret")
      for other in ["a", "b", "c"] when other != name do
        Node.connect("n@${other}:4000")
      end
      Timer.sleep(1000)
      spawn(campaign, every)
    end)
  end
end

fn leaders() = Sim.notes("role").values().filter(fn role -> role == "leader" end).length()

test("a global name allows two leaders") do
  Sim.run(fn ->
    start_cluster(10000)
    Sim.always("at most one leader", fn -> leaders() <= 1 end)
    Timer.sleep(5000)
    Sim.chaos(180000)
  end)
end
