# A node that runs one command for each line of its standard input.
#
# With HOLD=1, casts, timers, steps and keyed work start but never finish, so they stay in the
# store. Earlier releases wrote the files `depot-*` of ../stores in that way.

from Stock.Shelves import Shelf, crate

fn hold(what :: String) do
  if Env.get("HOLD", "") == "1" do
    println("holding ${what}")
    Timer.sleep(3_600_000)
  end
end

pub struct Size do
  entries :: Int
  opened :: DateTime
end deriving(Row)

@entity service Ledger do
  fn init(_owner :: String) -> List<String> = []

  call Add(entry :: String) :: Int do |entries|
    (entries.append(entry), entries.length() + 1)
  end

  call Send() :: Bool do |entries|
    Ledger.note("casts", "first")
    Ledger.note("casts", "second")
    Ledger.note(Service.key(), "due", after: 1, timer: "soon")
    (entries, true)
  end

  call Close() :: Bool do |entries|
    Service.delete()
    (entries, true)
  end

  call Entries() :: List<String> do |entries|
    (entries, entries)
  end

  cast Note(entry :: String) do |entries|
    hold(entry)
    entries.append(entry)
  end

  fn view(entries) do
    let opened = DateTime.from_iso8601("2026-01-02T03:04:05Z").unwrap()
    Size {
      entries: entries.length(),
      opened: opened
    }
  end
end

let pickup :: Signal<Int> = Signal.of("pickup")

# The stored runs must not time out.
let century = 100 * 365 * 86_400_000

@step(concurrency: 2) fn pack(parcel :: String) do
  println("packing ${parcel} ${Workflow.idempotency_key()}")
  if parcel == "bulky" do
    hold(parcel)
  end
end

@workflow pub fn ship(parcel :: String) -> Int do
  Ledger.add("shipments", parcel)
  pack(parcel)
  Ledger.add("packed", parcel)
  Workflow.receive(pickup, century).unwrap()
end

@workflow fn tick(owner :: String) do
  Ledger.add(owner, Workflow.id())
  ()
end

# This schedule has a stored state, but no run.
@workflow(cron: "0 0 29 2 *") fn leap(_due :: DateTime) = ()

fn collect(parcel :: String) -> String do
  let run = Workflow.handle(parcel, ship)
  Workflow.signal(run, pickup, 7)
  "${Workflow.await(run, 60_000)}"
end

fn size(owner :: String) -> String do
  let rows = Repo.all(
    Entity.database(),
    Query.from("size")
      |> Query.where(:key, owner)
  )
  "${rows.unwrap().map(fn row -> row.get("entries") end)}"
end

@cluster(3) pub fn deliver(parcel :: String) do
  if parcel != "quick" do
    hold(parcel)
  end
  Ledger.add("deliveries", parcel)
  ()
end

fn finished(key :: String) -> String do
  while Continuity.status(key).unwrap().phase == "submitted" do
    Timer.sleep(20)
  end
  Continuity.status(key).unwrap().phase
end

fn entries(owner :: String, count :: Int) -> String do
  while Ledger.entries(owner).length() < count do
    Timer.sleep(20)
  end
  "${Ledger.entries(owner)}"
end

actor exporter() do
  let _ = Lease.hold("export", fn token ->
    println("token ${token}")
    Timer.sleep(3_600_000)
  end)
  ()
end

fn run(words :: List<String>) -> String do
  case words do
    ["add", owner, entry] -> "${Service.attempt(fn -> Ledger.add(owner, entry, id: entry) end)}"
    ["send"] -> "${Ledger.send("timers")}"
    ["close", owner] -> "${Ledger.close(owner)}"
    ["entries", owner, count] -> entries(owner, count.to_int().unwrap())
    ["keys"] -> "${Ledger.keys(None, 100)}"
    ["put"] -> "${Shelf.put(7, crate(), id: "crate")}"
    ["describe"] -> Shelf.describe(7)
    ["submit", key] -> Continuity.submit_declared_work("deliver", key, key).unwrap().outcome
    ["finished", key] -> finished(key)
    ["ship", parcel] -> "${Workflow.start(parcel, ship, parcel)}"
    ["collect", parcel] -> collect(parcel)
    ["schedule"] -> "${Workflow.schedule("ticks", tick, "ticks", cron: "* * * * * *")}"
    ["size", owner] -> size(owner)
    ["lease"] -> "${spawn(exporter)}"
    _ -> "unknown command"
  end
end

actor console() do
  for line in IO.lines() do
    println("${line}: ${run(line.split(" "))}")
  end
end

fn main() do
  Node.start("depot@127.0.0.1:0", "a cookie for tests")
  println("node ${Node.self()}")
  spawn(console)
  ()
end
