# Sequential requests to an actor with `Process.ask`.
type Request do
  Add(Int, Pid<Int>)
end

actor till(sum :: Int) do
  receive do
    Add(n, reply) -> do
      send(reply, sum)
      till(sum + n)
    end
  end
end

actor client(pid, left :: Int, boss :: Pid) do
  Process.ask(pid, fn reply -> Add(left, reply) end)
  if left > 1 do
    client(pid, left - 1, boss)
  else
    send(boss, :done)
  end
end

fn main() do
  let rounds = Probe.size()
  let pid = spawn(till, 0)
  Process.ask(pid, fn reply -> Add(1, reply) end)
  let begin = Probe.seconds()
  spawn(client, pid, rounds, self())
  receive do
    _ -> Probe.record(rounds, Probe.seconds() - begin)
  end
end
