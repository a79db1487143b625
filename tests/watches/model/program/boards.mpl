# Boards with writers, readers and subscribers that note what they do. `history.py` has the notes.
@python("tests.watches.model.probes.install", :here) fn install_probes()

@python("tests.watches.model.probes.is_busy", :here) fn is_busy() -> Bool

pub fn keys() = ["k0", "k1"]

let mirrors = [0, 1]

let actions = ["put", "put", "put", "push", "push", "remove", "shift", "pin", "unpin", "touch"]

struct Card do
  lane :: Int
  text :: String
end deriving(Json)

# `token` names the last write. Only the key "archive" has `deletions`.
struct State do
  life :: String
  token :: String
  cards :: Map<String, Card> = %{}
  log :: List<String> = []
  pin :: Int? = None
  deletions :: List<String> = []
end

pub struct Page do
  life :: String
  cards :: Map<String, Card>
  log :: List<String>
  pin :: Int?
  names :: List<String>
  # The second build adds an optional field here.
end deriving(Json)

type Event do
  Changed(Page)
end

pub fn note(text :: String) = Sim.note("event", text)

pub fn pick<T>(items :: List<T>) = Random.pick(items).unwrap()

fn unique(prefix :: String) = "${prefix}${Random.int(0..1000000000)}"

# Lane 0 has everything. Most writes leave the value of another lane as it is.
fn page_of(state :: State, lane :: Int, names :: List<String>) = Page {
  life: state.life,
  cards: Map.from_list(
    state.cards.to_list().filter(fn ((_, card)) -> lane == 0 or card.lane == lane end)
  ),
  log: if lane == 0 do
    state.log
  else
    []
  end,
  pin: state.pin,
  # The second build sets the optional field here.
  names: names
}

fn edited(state :: State, action :: String, number :: Int) = case action do
  "put" -> %{state |
    cards: state.cards.put("c${number % 3}", Card {
      lane: 1 + number % 2,
      text: state.token
    })
  }
  "remove" -> %{state | cards: state.cards.delete("c${number % 3}")}
  "push" -> %{state | log: state.log.append(state.token)}
  "shift" -> %{state | log: state.log.drop(1)}
  "pin" -> %{state | pin: Some(number % 2)}
  "unpin" -> %{state | pin: None}
  _ -> state
end

fn written(key :: String, state :: State, action :: String, number :: Int) do
  let token = unique("w")
  note("write ${key} ${state.token} ${token} ${action} ${number}")
  edited(%{state | token: token}, action, number)
end

@entity service Board do
  fn init(key :: String) do
    # An entity runs `init` at each load until its first write, so its result must not vary.
    let life = if Env.get("ATTRIBUTE", "") == "entity" do
      "stored"
    else
      unique("L")
    end
    note("init ${key} ${life}")
    State {
      life: life,
      token: life
    }
  end

  call Write(action :: String, number :: Int) :: String do |state|
    if number > 9 do
      Timer.sleep(number)
    end
    let next = written(Service.key(), state, action, number)
    if action == "delete" do
      Service.delete()
      # The cast of an entity is sent only if the deletion commits.
      Board.archive("archive", next.token)
    end
    (next, next.token)
  end

  cast Push() do |state|
    written(Service.key(), state, "push", 0)
  end

  cast Archive(token :: String) do |state|
    %{state | deletions: state.deletions.append(token)}
  end

  call Audit() :: List<String> do |state|
    (state, [state.token] ++ state.deletions)
  end

  watch Plain(lane :: Int) :: Page do |state|
    page_of(state, lane, [])
  end

  watch Social(lane :: Int) :: Page do |state, names|
    page_of(state, lane, names)
  end
end

fn plain(key :: String, lane :: Int) = ("plain", Board.plain(key, lane))

fn social(key :: String, lane :: Int, id :: String) = ("social", Board.social(key, lane, as: id))

# Returns the watch, and its description for a note.
fn some_watch(key :: String, id :: String) -> (Watch<Page>, String) do
  let lane = pick([0, 0, 0, 1, 2])
  let (name, watch) = pick([plain(key, lane), social(key, lane, id), social(key, lane, id)])
  (watch, "${id} ${key} ${name} ${lane}")
end

# JSON does not keep the order of a map.
fn note_value(id :: String, page :: Page) do
  note("value ${id} ${Json.encode(page)} ${Json.encode(page.cards.keys())}")
end

fn read(key :: String) do
  let id = unique("g")
  let (watch, text) = some_watch(key, id)
  note("get ${text}")
  case Service.attempt(fn -> Watch.get(watch, timeout: 300) end) do
    Ok(page) -> note_value(id, page)
    Err(error) -> note("failure ${id} ${error}")
  end
end

# Reads a value every `delay` ms at most, until the time `until`.
actor subscriber(key :: String, delay :: Int, until :: Int) do
  let id = unique("s")
  let (watch, text) = some_watch(key, id)
  note("subscribe ${text}")
  Watch.subscribe(watch, Changed)
  while Timer.now_ms() < until do
    receive do
      Changed(page) ->
        note_value(id, page)
        Timer.sleep(delay)
      after Math.max(0, until - Timer.now_ms()) -> ()
    end
  end
  note("leave ${id}")
  if pick([true, false]) do
    Watch.unsubscribe(watch)
    receive do
      Changed(page) -> note_value(id, page)
      after 200 -> ()
    end
  end
end

fn subscribe(key :: String, ms :: Int) = spawn(
  subscriber,
  key,
  pick([0, 0, 20, 150]),
  Timer.now_ms() + ms
)

# Subscribes for a moment, as a browser does that reconnects to one node after another.
pub fn visit(key :: String) do
  subscribe(key, 40)
  Timer.sleep(40)
end

pub fn write(key :: String, action :: String) do
  let number = pick([Random.int(0..6), Random.int(0..6), Random.int(0..20)])
  case Service.attempt(fn -> Board.write(key, action, number, timeout: 300) end) do
    Ok(token) -> note("returned ${key} ${token}")
    Err(_) -> ()
  end
end

actor client() do
  while is_busy() do
    let key = pick(keys())
    for _ in 0..pick([1, 1, 2]) do
      write(key, pick(actions ++ actions ++ ["delete"]))
    end
    case Random.int(0..6) do
      0 -> read(key)
      1 ->
        subscribe(key, pick([5, 50, 400]))
        ()
      2 ->
        let _ = Service.attempt(fn -> Board.push(key, after: Random.int(1..100)) end)
        ()
      _ -> ()
    end
    Timer.sleep(Random.int(1..Env.get_int("PACE_MS", 0)))
  end
end

fn follow(key :: String) do
  let id = unique("m")
  let (watch, text) = some_watch(key, id)
  note("subscribe ${text}")
  (id, watch)
end

# A key that subscribes. Its state is the name of its subscription.
@sharded service Mirror do
  fn init(number :: Int) do
    let (id, watch) = follow(keys()[number])
    Watch.subscribe(watch, Changed)
    id
  end

  call Identify() :: String do |id|
    (id, id)
  end

  call Quit() :: () do |id|
    note("leave ${id}")
    Service.delete()
    (id, ())
  end

  receive do |id|
    Changed(page) ->
      note_value(id, page)
      id
  end
end

pub fn start_mirrors() = mirrors.map(fn number -> Mirror.identify(number) end)

pub fn stop_mirrors() = Service.attempt(fn -> mirrors.map(fn number -> Mirror.quit(number) end) end)

# Notes the final states and the running mirrors, and returns whether all have answered.
pub fn audit() -> Bool do
  let attempt = Service.attempt(fn ->
    let tokens = (keys() ++ ["archive"]).map(fn key -> Board.audit(key, timeout: 500) end)
    let ids = mirrors.map(fn number -> Mirror.identify(number, timeout: 500) end)
    let states = Map.from_list(keys().zip(tokens.map(fn each -> each[0] end)))
    let deletions = tokens[keys().length()].drop(1)
    note("audit ${Json.encode(states)} ${Json.encode(deletions)} ${Json.encode(ids)}")
  end)
  attempt == Ok(())
end

pub fn boot() do
  note("boot")
  install_probes()
  Node.start_from_env().unwrap()
  Sim.note("up", "")
  # A sharded key that starts before the nodes have met could have two lives.
  while Sim.history("go") == [] do
    Timer.sleep(20)
  end
  spawn(client)
  for key in keys() do
    subscribe(key, 3600000)
  end
  Timer.sleep(3600000)
end
