# Bug: a worker claims an export in a database queue by setting its state to "running", and the
# claim never expires. If the worker does not finish the export, no other worker takes it over.
#
# Fault: a worker crashes or stops while it holds a claim, or the database reports an error for a
# claim that has committed.
#
# Fix: let a worker take over a claim that is more than 10 seconds old. An export is idempotent, so
# an overlap of two workers is harmless. A claim from the future expires too, because clocks differ.
#
# Symptom: an accepted export never finished

import Harness

let fixed = false

fn query(sql :: String, params :: List<String>) do
  let db = Pool.open("sqlite:${Sim.shared("queue.db")}", 1, 1, 5000)?
  let rows = Pool.query(db, sql, params)
  Pool.close(db)
  rows
end

fn enqueue(id :: Int) -> Bool do
  query("INSERT INTO exports VALUES ($1, 'queued', 0) ON CONFLICT DO NOTHING", ["${id}"]).is_ok()
end

fn claim() -> String? do
  let available = if fixed do
    "state = 'queued' OR (state = 'running' AND abs($1 - claimed_at) > 10000)"
  else
    "state = 'queued'"
  end
  let next = "SELECT min(id) FROM exports WHERE ${available}"
  let sql = "UPDATE exports SET state = 'running', claimed_at = $1 WHERE id = (${next}) RETURNING id"
  let now = DateTime.to_unix_ms(DateTime.utc_now())
  query(sql, ["${now}"]).unwrap_or([]).at(0).map(fn row -> row.get("id") end)
end

fn export(id :: String) do
  # Rendering the file takes some time.
  Timer.sleep(Random.int(50..250))
  while query("UPDATE exports SET state = 'done' WHERE id = $1", [id]).is_err() do
    Timer.sleep(500)
  end
end

fn work() do
  while true do
    case claim() do
      Some(id) -> export(id)
      None -> Timer.sleep(500)
    end
  end
end

fn request_export(id :: Int) do
  while not Harness.retry(fn -> enqueue(id) end) do
    Timer.sleep(100)
  end
end

fn finished() -> Int do
  query("SELECT id FROM exports WHERE state = 'done'", []).unwrap_or([]).length()
end

fn expect_finished(count :: Int, seconds :: Int) do
  let missing = count - finished()
  if missing > 0 do
    if seconds == 0 do
      panic("an accepted export never finished: ${missing} of ${count} remain")
    end
    Timer.sleep(1000)
    expect_finished(count, seconds - 1)
  end
end

test("every accepted export finishes") do
  Sim.run(fn ->
    let table = "CREATE TABLE exports (id BIGINT PRIMARY KEY, state TEXT, claimed_at BIGINT)"
    query(table, []).unwrap()
    Harness.start(work)
    let count = Harness.during_chaos(15000, request_export)
    expect_finished(count, 120)
  end)
end
