# Sequential service calls. The handler sends its reply to a reply address.
# It has the loop of queued_calls.mpl, so that both do the same work.
service Till do
  fn init() do
    0
  end

  call Add(n :: Int) :: Int do |sum, reply|
    for _ in 0..1 do
      ()
    end
    send(reply, sum)
    sum + n
  end
end

actor client(till, left :: Int, boss :: Pid) do
  Till.add(till, left)
  if left > 1 do
    client(till, left - 1, boss)
  else
    send(boss, :done)
  end
end

fn main() do
  let rounds = Probe.size()
  let till = Till.start()
  Till.add(till, 1)
  let begin = Probe.seconds()
  spawn(client, till, rounds, self())
  receive do
    _ -> Probe.record(rounds, Probe.seconds() - begin)
  end
end
