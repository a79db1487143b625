# Bug: The nodes elect a leader with a global name, which each side of a partition can register.
# Fault: A broken connection, or a partition or a pause that outlasts the heartbeat timeout.
# Fix: Hold a lease, and write with its fencing token.
# Symptom: "unique" is violated

import Harness

let fixed = false

fn issue(db :: PoolHandle, token :: String, number :: Int) -> () ! String do
  Timer.sleep(1000)
  if Pool.execute(db, "UPDATE counter SET last = $1 WHERE token = $2", ["${number}", token])?
      == 0 do
    return Err("replaced")
  end
  Sim.note("invoice", "${number}")
  issue(db, token, number + 1)
end

fn lead(db :: PoolHandle, token :: String) -> () ! String do
  let claim = "UPDATE counter SET token = $1 WHERE token <= $1 RETURNING last"
  for row in Pool.query(db, claim, [token])? do
    issue(db, token, row.get("last").to_int().unwrap() + 1)?
  end
  Ok(())
end

fn run(url :: String) do
  Node.start_from_env().unwrap()
  let db = Pool.open(url, 1, 1, 5000).unwrap()
  while true do
    Timer.sleep(1000)
    if fixed do
      let result = Lease.hold("leader", fn token -> lead(db, "${token}") end)
      println("resigned: ${result}")
    else if Global.register("leader", Process.self()) == 0 do
      let result = lead(db, "0")
      Global.unregister("leader")
      println("resigned: ${result}")
    end
  end
end

fn invoices() = Harness.texts("invoice")

test("invoice numbers are unique") do
  Sim.run(fn ->
    let url = "sqlite:${Sim.shared("billing.db")}"
    let db = Pool.open(url, 1, 1, 5000).unwrap()
    Pool.execute(db, "CREATE TABLE counter (last BIGINT, token BIGINT)", []).unwrap()
    Pool.execute(db, "INSERT INTO counter VALUES (0, 0)", []).unwrap()
    Harness.start(fn -> run(url) end)
    Sim.always("unique", fn -> invoices() == invoices().uniq() end)
    Sim.chaos(30000)
    let count = invoices().length()
    Sim.eventually("more invoices", 60000, fn -> invoices().length() > count + 1 end)
  end)
end
