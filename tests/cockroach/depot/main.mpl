# A node that uses every kind of stored data, controlled through stdin like the other test programs.
# Its faulty handler and its faulty step work once the file `REPAIRED` exists.

fn require_repair() do
  if not File.exists(Env.get("REPAIRED", "")) do
    panic("not repaired yet")
  end
end

struct Stock do
  count :: Int
end deriving(Row)

@entity service Shelf do
  fn init(_key :: String) -> Int = 0

  call Add(amount :: Int) :: Int do |count|
    (count + amount, count + amount)
  end

  cast Plan() do |count|
    Shelf.restock(Service.key(), after: delay(), timer: "restock")
    count
  end

  cast Restock() do |count|
    count + 100
  end

  cast Audit() do |count|
    require_repair()
    count + 1000
  end

  fn view(count) = Stock { count }
end

fn progress() -> Stream<Int> = Stream.of("progress")

fn approval() -> Signal<Bool> = Signal.of("approval")

@step(rate: 1, period: 3600000) fn metered() = "metered"

@step(retries: 0) fn faulty() -> String do
  require_repair()
  "repaired"
end

@step fn emit(first :: Int) do
  Workflow.emit(progress(), first)
  Workflow.emit(progress(), first + 1)
end

fn delay() = Env.get("DELAY_MS", "").to_int().unwrap()

@workflow fn job(kind :: String, ms :: Int) -> String do
  emit(1)
  let result = case kind do
    "sleep" -> do
      Workflow.sleep(ms)
      "slept"
    end
    "signal" -> "${Workflow.receive(approval(), 86400000)}"
    "queue" -> metered()
    _ -> faulty()
  end
  emit(3)
  # A repeated call would count the run twice.
  Shelf.add(kind, 1)
  result
end

fn done(_) = "done"

fn events(id :: String) do
  let items = for item in Workflow.read(Workflow.handle(id, job), progress(), 0, 30000) do
    case item do
      Ok((_offset, event)) -> "${event}"
      Err(error) -> "${error}"
    end
  end
  items.join(" ")
end

fn stock() do
  let rows = Pool.query(Entity.database(), "SELECT * FROM stock WHERE count > 0 ORDER BY key", [])
    .unwrap()
  rows.map(fn row -> "${row.get("key")}=${row.get("count")}" end).join(" ")
end

fn run(words :: List<String>) -> String do
  case words do
    ["report", _] -> "ready"
    ["add", key, id] -> "${Shelf.add(key, 1, id: id)}"
    ["count", key] -> "${Shelf.add(key, 0)}"
    ["plan", key] -> done(Shelf.plan(key))
    ["audit", key] -> done(Shelf.audit(key, after: 1))
    ["token"] -> "${Lease.hold("inventory", fn token -> token end).unwrap()}"
    ["start", id, kind] -> done(Workflow.start(id, job, kind, delay()))
    ["await", id] -> "${Workflow.await(Workflow.handle(id, job), 600000)}"
    ["events", id] -> events(id)
    ["stock"] -> stock()
    _ -> panic("unknown command ${words}")
  end
end

actor command(line :: String) do
  let words = line.split(" ")
  case Job.await(Job.async(fn -> run(words.drop(1)) end)) do
    Ok(result) -> println("${words[0]} ok ${result}")
    Err(text) -> println("${words[0]} failed ${text}")
  end
end

fn main() do
  let name = Env.get("NODE", "")
  if Node.start(name, "a cookie for tests") != 0 do
    panic("cannot start ${name}")
  end
  for line in IO.lines() do
    spawn(command, line)
  end
end
