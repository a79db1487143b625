# Bug: A client repeats a payment without an idempotency key.
# Fault: A crash between the commit and the response.
# Fix: Pass `id:` to the call.
# Symptom: assert_eq failed

import Harness

let fixed = false

@entity service Till do
  fn init() = 0

  call Pay() :: Int do |count|
    (count + 1, count + 1)
  end
end

fn pay(id :: String) do
  if fixed do
    Till.pay(id: id)
  else
    Till.pay()
  end
end

test("each payment counts once") do
  Sim.run(fn ->
    Harness.start(Harness.serve)
    Harness.during_chaos(10000, fn n -> assert_eq(Harness.retry(fn -> pay("p${n}") end), n) end)
  end)
end
