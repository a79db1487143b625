# Bug: A reservation is durable, but the timer that releases it is a sleeping process.
# Fault: A crash or a stop while a timer is pending.
# Fix: Set a durable timer with `after:` in the handler.
# Symptom: all seats are free

import Harness

let fixed = false

@entity service Seats do
  fn init() -> List<Int> = []

  call Reserve(seat :: Int) :: Bool do |seats|
    if fixed do
      Seats.release(seat, after: 500)
    end
    (seats.append(seat), true)
  end

  cast Release(seat :: Int) do |seats|
    seats.filter(fn other -> other != seat end)
  end

  call Reserved() :: List<Int> do |seats|
    (seats, seats)
  end
end

actor expire(seat :: Int) do
  Timer.sleep(500)
  if Service.attempt(fn -> Seats.release(seat) end).is_err() do
    expire(seat)
  end
end

fn reserve(seat :: Int) do
  Seats.reserve(seat, id: "${seat}")
  if not fixed do
    spawn(expire, seat)
    ()
  end
end

test("each reservation expires") do
  Sim.run(fn ->
    Harness.start(Harness.serve)
    Harness.during_chaos(10000, fn n -> Harness.retry(fn -> reserve(n) end) end)
    Sim.eventually("all seats are free", 30000, fn ->
      Harness.retry(fn -> Seats.reserved() end) == []
    end)
  end)
end
