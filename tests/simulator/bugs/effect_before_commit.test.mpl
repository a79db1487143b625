# Bug: A handler charges a card with a new idempotency key each time that it runs.
# Fault: A crash between the charge and the commit, after which the handler runs again.
# Fix: Use the same key in every run.
# Symptom: assert_eq failed

import Harness

let fixed = false

# The gateway charges once for each key.
fn charge(order :: Int, key :: String) = Sim.note("charge", "${order} ${key}")

@entity service Order do
  fn init(_number :: Int) = false

  call Pay() :: Bool do |paid|
    if not paid do
      charge(Service.key(), if fixed do
        "order"
      else
        "${Random.int(0..1000000000)}"
      end)
    end
    (true, true)
  end
end

test("each order is charged once") do
  Sim.run(fn ->
    Harness.start(Harness.serve)
    Harness.during_chaos(10000, fn n ->
      Harness.retry(fn -> Order.pay(n) end)
      assert_eq(Harness.texts("charge").uniq().length(), n)
    end)
  end)
end
