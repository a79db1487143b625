# This is a file of its own, because every node of a program with an entity polls the store.
@entity service Tally do
  fn init(_key :: Int) = 0

  call Add() :: Int do |n|
    (n + 1, n)
  end
end

fn entities() do
  for name in ["a", "b", "c"] do
    Sim.start(name, fn ->
      let _ = Node.start_from_env()
      while true do
        let _ = Service.attempt(fn -> Tally.add(Random.int(0..20)) end)
        Timer.sleep(500)
      end
    end)
  end
  Sim.chaos(10000)
end

test("three nodes with entities, 10 virtual s of faults") do
  Sim.run(entities)
end
