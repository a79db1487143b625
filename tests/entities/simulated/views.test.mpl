# A rolling upgrade that adds a view, under load and random faults.

@python("probes.economize", :here) fn economize()
@python("probes.remove_views", :here) fn remove_views()

let nodes = ["a", "b"]

let keys = (0..16).to_list()

struct Tally do
  count :: Int
end deriving(Row)

@entity service Counter do
  fn init(_key :: Int) = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end

  call Remove() :: Int do |count|
    Entity.delete()
    (count, 0)
  end

  call Count() :: Int do |count|
    (count, count)
  end

  fn view(count) = Tally { count }
end

fn has_noted(topic :: String) = File.exists(Sim.shared(topic))

# Only the first keys change, so the others depend on the fill.
fn node(name :: String) do
  economize()
  if not has_noted("upgraded-${name}") do
    remove_views()
  end
  Node.start_from_env().unwrap()
  while not has_noted("calm") do
    let key = Random.int(0..6)
    let _ = Entity.attempt(fn ->
      Random.pick([Counter.add, Counter.add, Counter.remove]).unwrap()(key)
    end)
    Timer.sleep(Random.int(1..100))
  end
  Sim.note("load", "done")
  Timer.sleep(3600000)
end

fn note(topic :: String) = File.write(Sim.shared(topic), "").unwrap()

fn stored_counts() -> List<Int> do
  let rows = Pool.query(Entity.database(), "SELECT key, count FROM tally", []).unwrap()
  let counts = Map.from_list(rows.map(fn row -> (row["key"], Tally.from_row(row).unwrap()) end))
  keys.map(fn key -> counts.get_or("${key}", Tally { count: 0 }).count end)
end

fn retried(body :: Fun() -> Int) -> Int do
  case Entity.attempt(body) do
    Ok(count) -> count
    Err(_) -> retried(body)
  end
end

fn upgrade() do
  for name in nodes do
    Sim.start(name, %{"MESH_LEASE_MS" => "360"}, fn -> node(name) end)
  end
  Sim.on("a", fn -> keys.map(fn key -> retried(fn -> Counter.add(key) end) end) end).unwrap()
  for name in nodes do
    note("upgraded-${name}")
    Sim.restart(name)
    Sim.chaos(500)
  end
  note("calm")
  Sim.eventually("the load stops", 30000, fn -> Sim.notes("load").size() == 2 end)
  let counts = Sim.on("a", fn -> keys.map(fn key -> retried(fn -> Counter.count(key) end) end) end)
  assert(counts.unwrap().drop(6).all(fn count -> count > 0 end))
  assert_eq(Sim.on("b", stored_counts), counts)
end

test("every row equals the view of its state") do
  Sim.run(2, upgrade)
end
