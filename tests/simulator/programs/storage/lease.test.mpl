let take = """
  UPDATE lease SET epoch = epoch + (owner != ?1), owner = ?1, until = strftime('%s') + 10
  WHERE owner = ?1 OR until < strftime('%s') + 0 RETURNING epoch
  """

fn write(db :: SqliteConn, name :: String, fence :: String) -> Result<(), String> do
  for row in Sqlite.query(db, take, [name])? do
    Timer.sleep(Random.int(500..2000))
    Sqlite.execute(db, "INSERT INTO journal SELECT ?1 ${fence}", [row.get("epoch")])?
  end
  Ok(())
end

fn check(fence :: String) do
  let path = Sim.shared("store.db")
  let db = Sqlite.open(path).unwrap()
  Sqlite.execute(db, "CREATE TABLE lease AS SELECT '' AS owner, 0 AS until, 0 AS epoch", [])
    .unwrap()
  Sqlite.execute(db, "CREATE TABLE journal (epoch INTEGER)", []).unwrap()
  for name in ["a", "b", "c"] do
    Sim.start(name, fn ->
      let own = Sqlite.open(path).unwrap()
      while true do
        write(own, name, fence).unwrap()
        Timer.sleep(2000)
      end
    end)
  end
  Sim.chaos(120000, [:crash, :pause, :skew])
  let rows = Sqlite.query(db, "SELECT epoch FROM journal ORDER BY rowid", []).unwrap()
  let epochs = rows.map(fn row -> row.get("epoch").to_int().unwrap() end)
  Sim.sometimes("the lease has moved", epochs.any(fn epoch -> epoch > 1 end))
  assert(epochs == epochs.sort())  # epochs
end

test("an unfenced lease") do
  Sim.run(fn -> check("") end)
end

test("a fenced lease") do
  Sim.run(12, fn -> check("WHERE ?1 + 0 = (SELECT epoch FROM lease)") end)
end

test("chaos strikes right after a commit") do
  Sim.run(16, fn ->
    let path = Sim.shared("store.db")
    let db = Sqlite.open(path).unwrap()
    Sqlite.execute(db, "CREATE TABLE journal (epoch INTEGER)", []).unwrap()
    Sim.start("a", fn ->
      let own = Sqlite.open(path).unwrap()
      while true do
        Timer.sleep(60000)
        Sqlite.execute(own, "INSERT INTO journal VALUES (1)", []).unwrap()
        File.append(Sim.shared("answers"), "x").unwrap()
      end
    end)
    Sim.start("b", fn -> Timer.sleep(3600000) end)
    Sim.chaos(590000, [:crash])
    Timer.sleep(1000)
    let commits = Sqlite.query(db, "SELECT 1 FROM journal", []).unwrap().length()
    let answers = File.read(Sim.shared("answers")).unwrap_or("").length()
    Sim.sometimes("an answer is lost", commits > answers)
  end)
end
