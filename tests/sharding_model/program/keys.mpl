# Sharded services that note everything they do. `history.py` describes the notes.
pub struct Request do
  sender :: String
  number :: Int
  kind :: String
  key :: Int
  is_call :: Bool
  via :: String
  action :: String
  argument :: Int
  delay :: Int
end deriving(Json)

# `life` is unique for each run of `init`, and `version` counts the messages since then.
struct State do
  life :: String
  version :: Int
  # The second build adds an optional field here.
end

type Signal do
  Perform(Request, Pid)
  Ring(Int)
  Done(Int)
  Answer(Pid<String>, String)
  Joined(Pid<Signal>)
  Left(Pid<Signal>)
  Report
end

fn rooms() -> Group<Signal> = Group.of("rooms")

fn new_state(kind :: String, key :: Int) do
  if key < 0 do
    panic("planned panic in init")
  end
  let life = "L${Random.int(0..1000000000)}"
  Sim.note("init", "${life} ${kind}${key} ${Process.self()}")
  State {
    life: life,
    version: 0
  }
end

fn advance(state :: State, note :: String, text :: String) -> State do
  Sim.note(note, "${state.life} ${state.version} ${Process.self()} ${text}")
  %{state | version: state.version + 1}
end

fn run(state :: State, request :: Request) = advance(
  state,
  "run",
  "${request.sender} ${request.number}"
)

fn answer(state :: State, request :: Request) do
  (run(state, request), "${state.life} ${state.version}")
end

fn onward(state :: State, key :: Int, is_call :: Bool) = Request {
  sender: state.life,
  number: state.version,
  kind: "room",
  key: key,
  is_call: is_call,
  via: "key",
  action: "plain",
  argument: 0,
  delay: 0
}

actor sleeper(ms :: Int) do
  Timer.sleep(ms)
end

actor worker(room :: Pid<Signal>, ms :: Int, version :: Int) do
  Timer.sleep(ms)
  send(room, Ring(version))
end

# A room calls only rooms with higher keys, so these calls cannot deadlock.
fn act(me :: Pid<Signal>, state :: State, request :: Request, sink :: Pid) -> State do
  let next = run(state, request)
  case request.action do
    "slow" -> Timer.sleep(request.argument)
    "relay" | "forward" ->
      Timer.sleep(request.argument)
      issue(onward(state, request.key + 1, request.action == "relay"))
      ()
    "emit" ->
      Timer.sleep(request.argument)
      send(sink, "${state.life} ${state.version}")
    "alarm" ->
      Timer.send_after(me, request.argument, Ring(state.version))
      ()
    "guard" ->
      Process.monitor(spawn(sleeper, request.argument), Ring(state.version))
      ()
    "work" ->
      Process.monitor(spawn(worker, me, request.argument, state.version), Done(state.version))
      ()
    "stop" ->
      Timer.sleep(request.argument)
      Service.stop(me)
    "panic" ->
      Timer.sleep(request.argument)
      panic("planned panic")
    _ -> ()
  end
  next
end

@sharded(role: "host") service Room do
  fn init(key :: Int) do
    let state = new_state("room", key)
    Group.join(rooms(), self())
    if key % 4 == 1 do
      Group.subscribe(rooms(), Joined, Left)
    end
    # Some moves and conflicts must find a key in `init`.
    if key % 4 == 3 do
      Timer.sleep(15)
    end
    state
  end

  call Ask(request :: Request, sink :: Pid) :: String do |state|
    (act(self(), state, request, sink), "${state.life} ${state.version}")
  end

  call Await(request :: Request) :: String do |state, reply|
    let text = "${state.life} ${state.version}"
    if request.action == "park" do
      Timer.send_after(self(), request.argument, Answer(reply, text))
    else
      Timer.send_after(reply, request.argument, text)
    end
    run(state, request)
  end

  cast Tell(request :: Request, sink :: Pid) do |state|
    act(self(), state, request, sink)
  end

  watch Version() :: Int do |state|
    state.version
  end

  receive do |state|
    Ring(version) -> advance(state, "ring", "${version}")
    Done(version) -> advance(state, "done", "${version}")
    Perform(request, sink) -> act(self(), state, request, sink)
    Answer(reply, text) ->
      send(reply, text)
      state
    Joined(room) ->
      Sim.note("joined", "${room} ${state.life}")
      state
    Left(room) ->
      Sim.note("left", "${room} ${state.life}")
      state
    Report -> advance(state, "member", "")
  end

  terminate do |state|
    Sim.note("terminate", state.life)
  end
end

# The third and the fourth build have another type for the mark.
@sharded(role: "host") service Desk do
  fn init(key :: Int) = (new_state("desk", key), 0)

  # The fourth build adds `upgrade` here.

  call Ask(request :: Request) :: String do |(state, mark)|
    let (next, reply) = answer(state, request)
    ((next, mark), reply)
  end

  cast Tell(request :: Request) do |(state, mark)|
    (run(state, request), mark)
  end
end

service Child do
  fn init() = ()

  cast Crash() do |_|
    panic("planned panic in a child")
  end

  # A move that did not wait for this would start the next child too early.
  terminate do |_|
    Sim.note("child_stop", "${Process.self()}")
    Timer.sleep(40)
    Sim.note("child_exit", "${Process.self()}")
  end
end

fn linked_child(state :: State) do
  let child = Child.start()
  Process.link(child)
  Sim.note("child", "${state.life} ${child}")
  (state, child)
end

fn visit(state :: State, child, request :: Request) do
  if request.action == "kill" do
    Child.crash(child)
  end
  (run(state, request), child)
end

@sharded(role: "host") service Den do
  fn init(key :: Int) = linked_child(new_state("den", key))

  fn resume(den) do
    let (state, _) = den
    linked_child(state)
  end

  call Ask(request :: Request) :: String do |(state, child)|
    (visit(state, child, request), "${state.life} ${state.version}")
  end

  cast Tell(request :: Request) do |(state, child)|
    visit(state, child, request)
  end
end

# Subscribes to the rooms on each node, and keeps the latest pid of each, even after its exit.
service Observer do
  fn init() -> List<Pid<Signal>> do
    if Env.get_int("SUBSCRIBES", 1) == 1 do
      Group.subscribe(rooms(), Joined, Left)
    else
      Sim.note("unsubscribed", "")
    end
    []
  end

  call Find(key :: Int) :: Option<Pid<Signal>> do |seen|
    (seen, seen.reverse().find(fn room -> "${room}".contains("(${key})") end))
  end

  receive do |seen|
    Joined(room) ->
      Sim.note("joined", "${room}")
      seen.append(room)
    Left(room) ->
      Sim.note("left", "${room}")
      seen
    _ -> seen
  end
end

@sharded(role: "host", idle: 40) service Booth do
  fn init(key :: Int) = new_state("booth", key)

  call Ask(request :: Request) :: String do |state|
    answer(state, request)
  end

  cast Tell(request :: Request) do |state|
    run(state, request)
  end

  terminate do |state|
    Sim.note("terminate", state.life)
  end
end

# Some builds add services here.
fn ask(request :: Request) -> String = case request.kind do
  "room" when ["park", "later"].contains(request.action) -> Room.await(
    request.key,
    request,
    timeout: 20000
  )
  "den" -> Den.ask(request.key, request, timeout: 20000)
  "room" -> Room.ask(request.key, request, Process.whereis("sink"), timeout: 20000)
  "desk" -> Desk.ask(request.key, request, timeout: 20000)
  # The large build adds cases here.
  _ -> Booth.ask(request.key, request, timeout: 20000)
end

fn tell(request :: Request) -> () = case request.kind do
  "room" -> Room.tell(request.key, request, Process.whereis("sink"))
  "den" -> Den.tell(request.key, request)
  "desk" -> Desk.tell(request.key, request)
  _ -> Booth.tell(request.key, request)
end

fn note_issue(request :: Request, target :: String) do
  let details = "${request.is_call} ${request.action} ${request.argument}"
  Sim.note("issue", "${request.sender} ${request.number} ${target} ${details}")
end

fn issue(request :: Request) -> () do
  let id = "${request.sender} ${request.number}"
  note_issue(request, "${request.kind}${request.key}")
  if request.is_call do
    case Service.attempt(fn -> ask(request) end) do
      Ok(reply) -> Sim.note("reply", "${id} ${reply}")
      Err(error) -> Sim.note("failure", "${id} ${error}")
    end
  else
    tell(request)
  end
end

# The calls before and after `Room.monitor` show which life it has reached.
actor watcher(request :: Request) do
  let call_request = %{request | sender: "${request.sender}.${request.number}", is_call: true}
  issue(%{call_request | number: 0})
  Room.monitor(request.key, :down)
  issue(%{call_request | number: 1})
  Sim.note("watch", call_request.sender)
  receive do
    :down -> Sim.note("down", call_request.sender)
  end
end

actor pid_watcher(request :: Request, room :: Pid<Signal>) do
  let name = "${request.sender}.${request.number}"
  Sim.note("watch", "${name} ${room}")
  Process.monitor(room, :down)
  receive do
    :down -> Sim.note("down", name)
  end
end

fn use_pid(request :: Request, room :: Pid<Signal>) -> () do
  if request.action == "watch" do
    spawn(pid_watcher, request, room)
    ()
  else
    note_issue(request, "${room}")
    send(room, Perform(request, Process.whereis("sink")))
  end
end

# Like an open page, the subscription starts its key whenever that does not run.
fn open_page(request :: Request) do
  Sim.note("page", "room${request.key}")
  Watch.subscribe(Room.version(request.key), fn version -> version end)
  Timer.sleep(request.argument)
  Watch.unsubscribe(Room.version(request.key))
  ()
end

actor lister() do
  case Service.attempt(fn -> Group.members(rooms()) end) do
    Ok(members) -> Sim.note("members", members.map(fn room -> "${room}" end).join(" "))
    Err(_) -> ()
  end
end

pub fn send_all(requests :: List<Request>) do
  for request in requests do
    if request.delay > 0 do
      Timer.sleep(request.delay)
    end
    case (request.via, request.action) do
      ("pid", _) -> case Observer.find(Process.whereis("observer"), request.key) do
        Some(room) -> use_pid(request, room)
        None -> ()
      end
      ("group", "list") ->
        spawn(lister)
        ()
      ("group", _) ->
        note_issue(request, "rooms")
        Group.publish(rooms(), Perform(request, Process.whereis("sink")))
      (_, "watch") ->
        spawn(watcher, request)
        ()
      (_, "page") -> open_page(request)
      _ -> issue(request)
    end
  end
  ()
end

actor sink() do
  receive do
    text -> Sim.note("emitted", text)
  end
  sink()
end

@python("knobs.is_ready") fn is_ready() -> Bool

pub fn report() do
  Sim.note("health", "${is_ready()}")
  for room in Group.local(rooms()) do
    send(room, Report)
  end
end

pub fn note_keys() = Sim.note("keys", Room.keys().map(fn key -> "room${key}" end).join(" "))

pub fn boot() do
  Process.register("sink", spawn(sink))
  Process.register("observer", Observer.start())
  Node.start_from_env().unwrap()
  Sim.note("up", Env.get("MESH_NODE_ROLES", ""))
  Timer.sleep(Env.get_int("WARM_UP_MS", 0))
  Sim.note("ready", "")
end
