fn open() = Sqlite.open(Sim.shared("shop.db")).unwrap()

fn value(db :: SqliteConn, expression :: String) -> String do
  Sqlite.query(db, "SELECT ${expression} AS v", []).unwrap().head().get("v")
end

fn orders(db :: SqliteConn) = value(db, "(SELECT count(*) FROM orders)")

fn create() -> SqliteConn do
  let db = open()
  Sqlite.execute(db, "CREATE TABLE orders (at TEXT DEFAULT CURRENT_TIMESTAMP)", []).unwrap()
  db
end

fn insert(db :: SqliteConn) = Sqlite.execute(db, "INSERT INTO orders DEFAULT VALUES", [])

fn idle() = Timer.sleep(3600000)

fn hold_lock(name :: String) do
  Sim.start(name, fn ->
    let db = open()
    Sqlite.begin(db).unwrap()
    insert(db).unwrap()
    Sim.note("lock", "held")
    Timer.sleep(1000)
    Sqlite.commit(db).unwrap()
  end)
  Sim.eventually("the lock is held", 1000, fn -> Sim.notes("lock").size() == 1 end)
end

fn seconds_until_locked(db :: SqliteConn) -> Int do
  let began = Timer.now_ms()
  assert_eq(insert(db), Err("database is locked"))
  (Timer.now_ms() - began) / 1000
end

test("a paused machine keeps its lock, and its crash rolls back") do
  Sim.run(2, fn ->
    let db = create()
    hold_lock("a")
    Sim.pause("a")
    Sim.start("b", idle)
    assert_eq(Sim.on("b", fn -> seconds_until_locked(open()) end), Ok(5))
    Sim.crash("a")
    assert_eq(Sim.on("b", fn -> insert(open()) end), Ok(Ok(1)))
    assert_eq(orders(db), "1")
  end)
end

test("a pool waits for a lock that is released in time") do
  Sim.run(2, fn ->
    let db = create()
    hold_lock("a")
    let pool = Pool.open("sqlite:" <> Sim.shared("shop.db"), 1, 2, 10000).unwrap()
    assert_eq(Pool.execute(pool, "INSERT INTO orders DEFAULT VALUES", []), Ok(1))
    assert_eq(orders(db), "2")
  end)
end

test("the busy timeout is virtual, and does not apply to an upgrade") do
  Sim.run(1, fn ->
    let db = create()
    hold_lock("a")
    Sim.pause("a")
    Sqlite.execute(db, "PRAGMA busy_timeout = 600000", []).unwrap()
    assert_eq(seconds_until_locked(db), 600)
    Sqlite.execute(db, "BEGIN DEFERRED", []).unwrap()
    assert_eq(orders(db), "0")
    assert_eq(seconds_until_locked(db), 0)
  end)
end

test("a crash can fall between a commit and its answer") do
  Sim.run(12, fn ->
    let db = create()
    Sim.start("a", fn ->
      let own = open()
      for count in 1..1000 do
        insert(own).unwrap()
        Sim.note("answered", "${count}")
      end
    end)
    Timer.sleep(30)
    Sim.crash("a")
    let answered = Sim.history("answered").length()
    assert(["${answered}", "${answered + 1}"].contains(orders(db)))
    Sim.sometimes("only the answer is lost", orders(db) != "${answered}")
    Sim.sometimes("the statement is lost", orders(db) == "${answered}")
  end)
end

fn kill_writer() -> String do
  let db = open()
  Sqlite.begin(db).unwrap()
  insert(db).unwrap()
  let writer = spawn(blocked_writer)
  Timer.sleep(100)
  Process.exit(writer, "kill")
  Timer.sleep(100)
  Sqlite.commit(db).unwrap()
  orders(db)
end

actor blocked_writer() do
  let _ = insert(open())
end

test("a process can be killed during a statement") do
  Sim.run(1, fn ->
    create()
    Sim.start("a", idle)
    assert_eq(Sim.on("a", kill_writer), Ok("1"))
  end)
end

fn clocks() do
  let db = open()
  Log.info("tick")
  insert(db).unwrap()
  let calls = ["CURRENT_TIME", "time()", "time('NOW')", "strftime('%H:%M')"]
  let times = calls.map(fn each -> value(db, each).slice(0, 5) end)
  let stored = value(db, "(SELECT time(at) FROM orders ORDER BY rowid DESC)").slice(0, 5)
  let mesh = DateTime.utc_now().to_iso8601().slice(11, 16)
  (Set.from_list(times ++ [stored, mesh]).to_list(), value(db, "CURRENT_DATE"), Timer.now_ms())
end

test("skew moves the wall clock of one machine") do
  Sim.run(1, fn ->
    create()
    Sim.start("a", idle)
    Sim.start("b", idle)
    Sim.skew("a", 90000000)
    let (a_times, a_date, a_ms) = Sim.on("a", clocks).unwrap()
    let (b_times, b_date, b_ms) = Sim.on("b", clocks).unwrap()
    assert_eq((a_times, a_date), (["09:00"], "2027-01-16"))
    assert_eq((b_times, b_date), (["08:00"], "2027-01-15"))
    assert(a_ms <= b_ms and b_ms < a_ms + 1000)
  end)
end

test("random numbers in SQL come from the seed") do
  Sim.run(4, fn ->
    let db = open()
    Sim.note("random", value(db, "random() || hex(randomblob(8))"))
    assert_eq(value(db, "length(randomblob(0)) || length(randomblob('3'))"), "13")
    assert(value(db, "random()") != value(db, "random()"))
  end)
end

test("a date function can be part of an index") do
  Sim.run(1, fn ->
    let db = create()
    Sqlite.execute(db, "CREATE INDEX days ON orders (date(at))", []).unwrap()
    assert_eq(insert(db), Ok(1))
    assert_eq(value(db, "date('2020-02-28', '+2 days')"), "2020-03-01")
  end)
end
