# Bug: Two customers both see the last item in one entity before they order it in another.
# Fault: None, but any delay between the check and the update makes the race more likely.
# Fix: Check and take the item in one turn.
# Symptom: assert failed

import Harness

let fixed = false

@entity service Stock do
  fn init(_product :: Int) = 1

  call Left() :: Int do |left|
    (left, left)
  end

  call Take() :: Bool do |left|
    (left - 1, left > 0)
  end
end

@entity service Order do
  fn init(_id :: String) = false

  call Place() :: Bool do |_|
    (true, true)
  end
end

fn buy(product :: Int, id :: String) do
  if fixed do
    Stock.take(product, id: id) and Order.place(id)
  else
    let placed = Stock.left(product) > 0 and Order.place(id)
    Stock.take(product, id: id)
    placed
  end
end

test("the last item is sold once") do
  Sim.run(fn ->
    Harness.start(Harness.serve)
    Harness.during_chaos(10000, fn n ->
      let jobs = for name in ["ann", "bob"] do
        Job.async(fn ->
          Timer.sleep(Random.int(0..400))
          Harness.retry(fn -> buy(n, "${name}-${n}") end)
        end)
      end
      assert(jobs.filter(fn job -> Job.await(job).unwrap() end).length() <= 1)
    end)
  end)
end
