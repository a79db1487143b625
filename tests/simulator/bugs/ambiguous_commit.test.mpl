# Bug: After an error, a worker repeats its read-modify-write, although the write may have committed.
# Fault: An outage between a write and its result.
# Fix: Repeat only the write, which is idempotent because each account has a single writer.
# Symptom: "deposits count once" is violated

import Harness

let fixed = false

fn read(db :: PoolHandle, account :: String) -> Int ! String do
  let rows = Pool.query(db, "SELECT balance FROM accounts WHERE name = $1", [account])?
  Ok(rows.head().get("balance").to_int().unwrap())
end

fn write(db :: PoolHandle, account :: String, balance :: Int) -> Int ! String do
  Pool.execute(db, "UPDATE accounts SET balance = $1 WHERE name = $2", ["${balance}", account])?
  Ok(balance)
end

fn increment(db :: PoolHandle, account :: String) -> Int ! String do
  write(db, account, read(db, account)? + 1)
end

fn until_ok(action) -> Int do
  case action() do
    Ok(balance) -> balance
    Err(_) -> do
      Timer.sleep(200)
      until_ok(action)
    end
  end
end

fn deposit(db :: PoolHandle, account :: String) -> Int do
  if fixed do
    let balance = until_ok(fn -> read(db, account) end)
    until_ok(fn -> write(db, account, balance + 1) end)
  else
    until_ok(fn -> increment(db, account) end)
  end
end

fn work(db :: PoolHandle, account :: String, previous :: Int) do
  Timer.sleep(500)
  let balance = deposit(db, account)
  Sim.note("added", "${balance - previous}")
  work(db, account, balance)
end

fn run(url :: String, account :: String) do
  let db = Pool.open(url, 1, 1, 5000).unwrap()
  work(db, account, until_ok(fn -> read(db, account) end))
end

test("each deposit counts once") do
  Sim.run(fn ->
    let url = "sqlite:${Sim.shared("bank.db")}"
    let db = Pool.open(url, 1, 1, 5000).unwrap()
    Pool.execute(db, "CREATE TABLE accounts (name TEXT, balance BIGINT)", []).unwrap()
    for name in Harness.machines() do
      Pool.execute(db, "INSERT INTO accounts VALUES ($1, 0)", [name]).unwrap()
      Sim.start(name, fn -> run(url, name) end)
    end
    Sim.always("deposits count once", fn ->
      Sim.notes("added").values().all(fn n -> n == "1" end)
    end)
    Sim.chaos(30000)
    let count = Sim.history("added").length()
    Sim.eventually("more deposits", 20000, fn -> Sim.history("added").length() > count + 3 end)
  end)
end
