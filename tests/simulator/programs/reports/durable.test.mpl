@entity service Till do
  fn init() = 0

  call Pay() :: Int do |count|
    Sim.note("paying", "${count}")
    (count + 1, count + 1)
  end
end

@step fn charge(order :: Int) -> String ! String do
  Ok("receipt ${order}")
end

@workflow fn checkout(order :: Int) -> String ! String do
  charge(order)
end

fn node() do
  Node.start_from_env().unwrap()
  Timer.sleep(60000)
end

test("commits, steps, statements and leases") do
  Sim.run(1, fn ->
    Sim.start("a", node)
    Sim.on("a", fn ->
      let db = Pool.open("sqlite:notes.db", 1, 1, 5000).unwrap()
      Lease.hold("writer", fn _ -> Pool.query(db, "SELECT $1 AS word", ["tea"]) end)
      Pool.execute(db, "DELETE FROM missing", [])
      File.write("log.txt", "ready")
      Till.pay(id: "first")
      Till.pay(id: "first")
    end)
    Sim.at("before commit Till.pay", Sim.restart)
    Sim.on("a", fn -> Till.pay() end)
    Sim.at("after step charge", Sim.restart)
    Sim.on("a", fn -> Workflow.start("o7", checkout, 7) end)
    Timer.sleep(9000)
  end)
end
