# Bug: A service cancels a timer whose message is already in its mailbox, and obeys that message.
# Fault: A stall of the service between a request and the cancellation.
# Fix: Number the timers, and ignore the message of an earlier one.
# Symptom: "no session expires early" is violated

import Harness

let fixed = false

struct Login do
  generation :: Int
  renewed_at :: Int
  timer :: Int
end

type Alarm do
  Expired(Int)
end

fn renewed(generation :: Int) -> Login do
  let renewed_at = Timer.now_ms()
  Login {
    generation,
    renewed_at,
    timer: Timer.start(self(), 2000, Expired(generation))
  }
end

@sharded service Session do
  fn init(_user :: String) = renewed(0)

  call Renew() :: () do |login|
    Timer.cancel(login.timer)
    (renewed(login.generation + 1), ())
  end

  receive do |login|
    Expired(generation) when generation == login.generation or not fixed ->
      Sim.note("early", "${Timer.now_ms() - login.renewed_at < 1000}")
      renewed(login.generation + 1)
    Expired(_) -> login
  end
end

test("a renewed session does not expire") do
  Sim.run(fn ->
    Harness.start(Node.start_from_env)
    Timer.sleep(3000)
    Sim.always("no session expires early", fn -> not Harness.texts("early").contains("true") end)
    Harness.during_chaos(20000, fn _ ->
      let _ = Sim.on(Harness.any_machine(), fn -> Session.renew("ann") end)
      Timer.sleep(500)
    end)
  end)
end
