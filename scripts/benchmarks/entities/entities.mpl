# The workloads of `./scripts/bench entities`. Arguments: MODE KEYS CALLERS MILLISECONDS
#
# The program prints `ready`, waits for a line, and then prints its result.

struct Tally do
  count :: Int
  note :: String
end

@entity service Counter do
  fn init(_key :: String) = Tally {
    count: 0,
    note: "a state of about seventy bytes"
  }

  call Add(n :: Int) :: Int do |tally|
    (%{tally | count: tally.count + n}, tally.count + n)
  end

  call Owner() :: String do |tally|
    (tally, Node.self())
  end
end

# The baseline on SQLite: a service that commits its row before it replies.
service Row do
  fn init(save :: Fun(Int) -> Int) = (save, 0)

  call Add(n :: Int) :: Int do |state|
    let (save, count) = state
    let _ = save(count + n)
    ((save, count + n), count + n)
  end
end

fn rows(url :: String, keys :: List<String>) -> List<Pid<Row>> do
  let table = "CREATE TABLE tally (key text PRIMARY KEY, data text)"
  let sql = "INSERT INTO tally VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET data = excluded.data"
  let db = Sqlite.open(url.replace("sqlite:", "") ++ ".rows").unwrap()
  let _ = Sqlite.query(db, "PRAGMA journal_mode = WAL", []).unwrap()
  let _ = Sqlite.execute(db, "PRAGMA synchronous = FULL", []).unwrap()
  let _ = Sqlite.execute(db, table, []).unwrap()
  keys.map(fn key -> Row.start(fn n -> Sqlite.execute(db, sql, [key, "${n}"]).unwrap() end) end)
end

fn concurrently<T>(count :: Int, body :: Fun(Int) -> T) -> List<T> do
  let jobs = for n in 0..count do
    Job.async(fn -> body(n) end)
  end
  jobs.map(fn job -> Job.await(job).unwrap() end)
end

fn repeat(step :: Fun(Int) -> Int, until :: Int, index :: Int, calls :: Int) -> Int do
  let _ = step(index)
  if Timer.now_ms() >= until do
    calls + 1
  else
    repeat(step, until, index + 7, calls + 1)
  end
end

fn wait_for_start() do
  println("ready")
  let _ = IO.read_line()
end

# Prints the number of calls, and the microseconds that they took.
fn measure(callers :: Int, ms :: Int, step :: Fun(Int) -> Int) do
  wait_for_start()
  let start = Timer.now_us()
  let until = Timer.now_ms() + ms
  let calls = concurrently(callers, fn n -> repeat(step, until, n * 131, 0) end).sum()
  println("${calls} ${Timer.now_us() - start}")
end

fn names(count :: Int) = (0..count).to_list().map(fn n -> "k${n}" end)

# Writes each entity once, 250 at a time.
fn activate(keys :: List<String>) do
  let _ = concurrently(250, fn first ->
    for n in 0..(keys.length() + 249 - first) / 250 do
      Counter.add(keys[first + 250 * n], 1)
    end.length()
  end)
end

fn call_entities(keys :: List<String>, callers :: Int, ms :: Int) do
  activate(keys)
  let count = keys.length()
  measure(callers, ms, fn n -> Counter.add(keys[n % count], 1) end)
end

# Returns those of `keys` that the other node owns, once the shards have stopped moving.
fn remote_keys(keys :: List<String>, previous :: List<String>) -> List<String> do
  let owners = concurrently(keys.length(), fn n -> (keys[n], Counter.owner(keys[n])) end)
  let remote = for (key, owner) in owners when owner != Node.self() do
    key
  end
  if remote == previous && remote != [] && remote != keys do
    remote
  else
    Timer.sleep(500)
    remote_keys(keys, remote)
  end
end

# Prints the number of idle entities, and the bytes that they use.
fn measure_memory(keys :: List<String>) do
  activate(names(250).map(fn key -> "warm-up ${key}" end))
  wait_for_start()
  let before = Probe.memory()
  activate(keys)
  println("${keys.length()} ${Probe.memory() - before}")
end

fn main() do
  let mode = Env.args()[0]
  let numbers = Env.args().drop(1).map(fn text -> text.to_int().unwrap() end)
  let (count, callers, ms) = (numbers[0], numbers[1], numbers[2])
  Node.start("${mode}@127.0.0.1:0", "a cookie for the benchmark")
  case mode do
    "transaction" ->
      let pids = rows(Env.get("MESH_STORE", ""), names(count))
      measure(callers, ms, fn n -> Row.add(pids[n % count], 1, timeout: 600000) end)
    "local" -> call_entities(names(count), callers, ms)
    "remote" -> call_entities(remote_keys(names(3 * count), []).take(count), callers, ms)
    "memory" -> measure_memory(names(count))
    _ -> wait_for_start()
  end
end
