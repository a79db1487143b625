# A node with one large entity, controlled through stdin like `../bank`.
#
# The state follows from the numbers of edits and rewrites, so an audit can check every item.

@python("probes.install", :here) fn install_probes()
@python("probes.record", :here) fn record(event :: String)
@python("probes.start_call", :here) fn start_call(kind :: String, key :: String) -> String
@python("probes.set_flag", :here) fn set_flag(name :: String, value :: Bool)
@python("probes.flag", :here) fn flag(name :: String) -> Bool
@python("probes.report", :here) fn report(name :: String) -> String
@python("probes.tick", :here) fn tick()

# The number of items in each of the two collections.
let size = Env.get_int("ITEMS", 0) / 2

struct Item do
  edit :: Int
  rewrites :: Int
  text :: String
end deriving(Eq)

struct Shelves do
  edits :: Int
  rewrites :: Int
  writes :: Map<String, Int>
  slots :: Map<Int, Item>
  recent :: List<Item>
end

fn item(edit :: Int, rewrites :: Int) do
  Item {
    edit,
    rewrites,
    text: "${edit} ${".".repeat(40 + Math.abs(edit) % 41)}"
  }
end

fn slot_of(edit :: Int) = edit * 7919 % size

fn is_consistent(shelves :: Shelves) -> Bool do
  let edits = Map.from_list(for edit in 1..shelves.edits + 1 do
    (slot_of(edit), edit)
  end)
  let first = shelves.edits - size + 1
  let wrong = for n in 0..size when shelves.slots.get(n)
    != item(edits.get_or(n, 0), shelves.rewrites)
      or shelves.recent[n] != item(first + n, shelves.rewrites) do
    n
  end
  wrong == [] and shelves.slots.size() == size and shelves.recent.length() == size
end

@entity service Archive do
  fn init(_key :: String) = Shelves {
    edits: 0,
    rewrites: 0,
    writes: %{},
    slots: Map.from_list(for n in 0..size do
      (n, item(0, 0))
    end),
    recent: for n in 0..size do
      item(n - size + 1, 0)
    end
  }

  call Edit(client :: String) :: Int do |shelves|
    let edits = shelves.edits + 1
    let added = item(edits, shelves.rewrites)
    let writes = shelves.writes.put(client, shelves.writes.get_or(client, 0) + 1)
    let slots = shelves.slots.put(slot_of(edits), added)
    let recent = shelves.recent.append(added).drop(1)
    (%{shelves | edits, writes, slots, recent}, edits)
  end

  call Rewrite() :: Int do |shelves|
    let rewrites = shelves.rewrites + 1
    let slots = Map.from_list(for {n, old} in shelves.slots do
      (n, %{old | rewrites})
    end)
    let recent = shelves.recent.map(fn old -> %{old | rewrites} end)
    (%{shelves | rewrites, slots, recent}, rewrites)
  end

  call Count() :: Int do |shelves|
    (shelves, shelves.edits)
  end

  call Audit() :: String do |shelves|
    (shelves, "[${is_consistent(shelves)}, ${shelves.edits}, ${Json.encode(shelves.writes)}]")
  end
end

fn edit(id :: String) do
  let timeout = Env.get_int("CALL_TIMEOUT_MS", 30000)
  Archive.edit("main", Env.get("CLIENT", ""), id: id, timeout: timeout)
end

# Makes an edit, and returns its id and its reply.
fn recorded_edit() -> (String, Int) do
  let name = start_call("write", "main")
  let result = Service.attempt(fn -> edit(name) end)
  case result do
    Ok(count) -> record("end ${name} ${count}")
    Err(error) -> record("end ${name} ${error}")
  end
  (name, result.unwrap())
end

# Each client keeps repeating its first edit, which every later owner must recognize.
fn client() do
  let (id, reply) = recorded_edit()
  while flag("load") do
    let _ = recorded_edit()
    if Random.int(0..10) == 0 and edit(id) != reply do
      panic("the edit ${id} has run twice")
    end
    Timer.sleep(Random.int(1..Env.get_int("CLIENT_PAUSE_MS", 40)))
  end
end

fn concurrently<T>(count :: Int, body :: Fun() -> T) -> String do
  for job in (0..count).to_list().map(fn _ -> Job.async(body) end) do
    Job.await(job).unwrap()
  end
  "done"
end

fn run(words :: List<String>) -> String do
  case words do
    ["flag", name, value] -> "${set_flag(name, value == "on")}"
    ["report", name] -> report(name)
    ["load"] -> concurrently(4, client)
    ["edit", clients, count] -> concurrently(clients.to_int().unwrap(), fn ->
      for _ in 0..count.to_int().unwrap() do
        recorded_edit()
      end
    end)
    ["rewrite", id] -> "${Archive.rewrite("main", id: id, timeout: 120000)}"
    ["count"] -> "${Archive.count("main")}"
    ["audit"] -> Archive.audit("main")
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

actor ticker() do
  tick()
  Timer.sleep(10)
  ticker()
end

fn main() do
  install_probes()
  if Node.start(Env.get("NODE", ""), "a cookie for tests") != 0 do
    panic("cannot start the node")
  end
  spawn(ticker)
  for line in IO.lines() do
    spawn(command, line)
  end
end
