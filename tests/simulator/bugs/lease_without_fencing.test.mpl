# Bug: A leader writes without its fencing token.
# Fault: A pause between the leader's read and its write that outlasts the lease.
# Fix: Reject a write whose token is not the latest.
# Symptom: "unique" is violated

import Harness

let fixed = false

fn issue(db :: PoolHandle, token :: String) -> () ! String do
  Timer.sleep(500)
  let rows = Pool.query(db, "SELECT last FROM counter", [])?
  let number = "${rows.head().get("last").to_int().unwrap() + 1}"
  if Pool.execute(db, "UPDATE counter SET last = $1 WHERE token = $2", [number, token])? == 0 do
    return Err("replaced")
  end
  Sim.note("invoice", number)
  issue(db, token)
end

fn lead(db :: PoolHandle, token :: String) -> () ! String do
  Pool.execute(db, "UPDATE counter SET token = $1 WHERE token <= $1", [token])?
  issue(db, token)
end

fn run(url :: String) do
  Node.start_from_env().unwrap()
  let db = Pool.open(url, 1, 1, 5000).unwrap()
  while true do
    let result = Lease.hold("leader", fn token ->
      lead(db, if fixed do
        "${token}"
      else
        "0"
      end)
    end)
    println("resigned: ${result}")
    Timer.sleep(1000)
  end
end

fn invoices() = Harness.texts("invoice")

test("invoice numbers are unique") do
  Sim.run(200, fn ->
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
