# Bug: After a timeout, a client mistakes the late reply for that of its next request.
# Fault: A pause or a partition that outlasts the timeout of 5 seconds.
# Fix: Match each reply to its request by an id.
# Symptom: "right" is violated

import Harness

let fixed = false

actor doubler() do
  receive do
    (client, number) -> send(client, (number, number * 2))
  end
  doubler()
end

fn name() -> Name<(Pid<(Int, Int)>, Int)> = Name.of("doubler")

fn server() do
  Node.start_from_env().unwrap()
  let pid = spawn(doubler)
  while Name.register(name(), pid).is_err() do
    Timer.sleep(1000)
  end
  Timer.sleep(86400000)
end

actor ask(number :: Int) do
  Timer.sleep(200)
  let me = self()
  Name.whereis(name()).map(fn pid -> send(pid, (me, number)) end)
  receive do
    (id, double) when id == number or not fixed -> Sim.note("right", "${double == number * 2}")
    after 5000 -> ()
  end
  ask(number + 1)
end

fn client() do
  Node.start_from_env().unwrap()
  spawn(ask, 0)
  Timer.sleep(86400000)
end

test("each reply belongs to its request") do
  Sim.run(fn ->
    Sim.start("a", server)
    Sim.start("b", client)
    Sim.always("right", fn -> not Sim.notes("right").values().contains("false") end)
    Sim.chaos(30000)
    Timer.sleep(1000)
  end)
end
