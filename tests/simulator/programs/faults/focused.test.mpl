fn count_forever(db :: PoolHandle) do
  Timer.sleep(100)
  let _ = Pool.query(db, "SELECT n FROM t", [])
  let _ = Pool.execute(db, "UPDATE t SET n = n + 1", [])
  Sim.note("counted", "")
  count_forever(db)
end

fn open() = Pool.open("sqlite:${Sim.shared("db")}", 1, 1, 5000).unwrap()

fn start() do
  Pool.execute(open(), "CREATE TABLE t (n BIGINT)", []).unwrap()
  Sim.start("a", fn -> count_forever(open()) end)
  Timer.sleep(200)
end

test("all kinds") do
  Sim.run(fn ->
    start()
    Sim.chaos(5000)
  end)
end

test("only skew") do
  Sim.run(fn ->
    start()
    Sim.chaos(5000, [:skew])
  end)
end
