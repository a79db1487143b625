# Sharded services that note everything they do. `history.py` describes the notes.
pub struct Request do
  sender :: String
  number :: Int
  kind :: String
  key :: Int
  is_call :: Bool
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
  Ring(Int)
  Report
end

fn rooms() -> Group<Room> = Group.of("rooms")

fn new_state(kind :: String, key :: Int) do
  if key < 0 do
    panic("planned panic in init")
  end
  let life = "L${Random.int(0..1000000000)}"
  Sim.note("init", "${life} ${kind}${key}")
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
  action: "plain",
  argument: 0,
  delay: 0
}

actor sleeper(ms :: Int) do
  Timer.sleep(ms)
end

# A room calls only rooms with higher keys, so these calls cannot deadlock.
fn act(me :: Pid<Room>, state :: State, request :: Request, sink :: Pid) -> State do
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
    Group.join(rooms(), self())
    let state = new_state("room", key)
    # Some moves and conflicts must find a key in `init`.
    if key % 4 == 3 do
      Timer.sleep(15)
    end
    state
  end

  call Ask(request :: Request, sink :: Pid) :: String do |state|
    (act(self(), state, request, sink), "${state.life} ${state.version}")
  end

  cast Tell(request :: Request, sink :: Pid) do |state|
    act(self(), state, request, sink)
  end

  receive do |state|
    Ring(version) -> advance(state, "ring", "${version}")
    Report -> advance(state, "member", "")
  end

  terminate do |state|
    Sim.note("terminate", state.life)
  end
end

# The second build cannot read the state of a desk.
@sharded(role: "host") service Desk do
  fn init(key :: Int) = (new_state("desk", key), 0)

  call Ask(request :: Request) :: String do |(state, mark)|
    let (next, reply) = answer(state, request)
    ((next, mark), reply)
  end

  cast Tell(request :: Request) do |(state, mark)|
    (run(state, request), mark)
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
  "room" -> Room.ask(request.key, request, Process.whereis("sink"), timeout: 20000)
  "desk" -> Desk.ask(request.key, request, timeout: 20000)
  # The large build adds cases here.
  _ -> Booth.ask(request.key, request, timeout: 20000)
end

fn tell(request :: Request) -> () = case request.kind do
  "room" -> Room.tell(request.key, request, Process.whereis("sink"))
  "desk" -> Desk.tell(request.key, request)
  _ -> Booth.tell(request.key, request)
end

fn issue(request :: Request) -> () do
  let id = "${request.sender} ${request.number}"
  let target = "${request.kind}${request.key}"
  Sim.note("issue", "${id} ${target} ${request.is_call} ${request.action} ${request.argument}")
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

pub fn send_all(requests :: List<Request>) do
  for request in requests do
    if request.delay > 0 do
      Timer.sleep(request.delay)
    end
    if request.action == "watch" do
      spawn(watcher, request)
      ()
    else
      issue(request)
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

pub fn report() do
  for room in Group.local(rooms()) do
    send(room, Report)
  end
end

pub fn note_keys() = Sim.note("keys", Room.keys().map(fn key -> "room${key}" end).join(" "))

pub fn boot() do
  Process.register("sink", spawn(sink))
  Node.start_from_env().unwrap()
  Sim.note("up", Env.get("MESH_NODE_ROLES", ""))
  Timer.sleep(Env.get_int("WARM_UP_MS", 0))
  Sim.note("ready", "")
end
