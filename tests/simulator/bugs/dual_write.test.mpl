# Bug: A request commits an order, and then notifies the warehouse in a second write.
# Fault: A crash between the two writes. The retry sees the order and skips the second write.
# Fix: Send the cast from the handler, which commits it with the order, like an outbox.
# Symptom: all shipments

import Harness

let fixed = false

@entity service Warehouse do
  fn init() = 0

  cast Ship(_order :: Int) do |count|
    count + 1
  end

  call Shipments() :: Int do |count|
    (count, count)
  end
end

@entity service Order do
  fn init(_number :: Int) = false

  # The reply says whether the order is new.
  call Place() :: Bool do |placed|
    if fixed and not placed do
      Warehouse.ship(Service.key())
    end
    (true, not placed)
  end
end

fn place(order :: Int) do
  if Order.place(order) and not fixed do
    Warehouse.ship(order)
  end
end

test("each order is shipped once") do
  Sim.run(fn ->
    Harness.start(Harness.serve)
    let count = Harness.during_chaos(10000, fn n -> Harness.retry(fn -> place(n) end) end)
    Sim.eventually("all shipments", 30000, fn ->
      Harness.retry(fn -> Warehouse.shipments() end) == count
    end)
  end)
end
