# The program that wrote `store.sql`, and that reads it after the migration.

@entity service Ledger do
  fn init(_owner :: String) -> List<String> = []

  call Add(entry :: String) :: Int do |entries|
    (entries.append(entry), entries.length() + 1)
  end

  call Send(to :: String) :: Bool do |entries|
    Ledger.note(to, "first")
    Ledger.note(to, "second")
    Ledger.note(Entity.key(), "due", after: 1, timer: "soon")
    Ledger.note(Entity.key(), "distant", after: 9000000000000, timer: "later")
    (entries, true)
  end

  call Close() :: Bool do |entries|
    Entity.delete()
    (entries, true)
  end

  call Entries() :: List<String> do |entries|
    (entries, entries)
  end

  cast Note(entry :: String) do |entries|
    if entry == "retried" and step() == "fail" do
      panic("not yet")
    end
    entries.append(entry)
  end
end

fn step() = Env.get("STEP", "read")

# Stored messages wait for this, so they are still pending when the program is killed.
fn post() do
  if step() == "send" do
    Ledger.add("gone", "entry")
    Ledger.close("gone")
    Ledger.send("ann", "bob")
    pause()
  end
end

fn pause() do
  println("ready")
  let _ = IO.read_line()
  ()
end

let posted = post()

fn show(owner :: String, count :: Int) do
  while Ledger.entries(owner).length() < count do
    Timer.sleep(10)
  end
  println("${owner}: ${Ledger.entries(owner)}")
end

fn main() do
  if step() == "fail" do
    Ledger.note("cy", "retried", after: 1)
    pause()
  else
    println("ids: ${Ledger.add("ann", "a", id: "1")} ${Ledger.add("ann", "b", id: "2")}")
  end
  if step() == "read" do
    show("ann", 3)
    show("bob", 2)
    show("cy", 1)
    println("keys: ${Ledger.keys(None, 10)}")
  end
end
