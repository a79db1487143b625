# The history check of clients under random faults.
#
# Two client machines transfer money without `id:`, through whichever of three nodes they reach. They
# note each call in the format of `../history.py`.

@python("probes.install", :here) fn install_probes(removed :: String)
@python("probes.calm_down", :here) fn calm_down()
@python("probes.is_calm", :here) fn is_calm() -> Bool
@python("probes.has_seen", :here) fn has_seen(event :: String) -> Bool
@python("probes.violations", :here)
fn violations(events :: List<String>, books :: String, pause_ms :: Int) -> List<String>

let lease_ms = 2000

# A fault must be able to outlast the 5 seconds after which a client leaves a silent node.
let chaos_ms = 7000

let nodes = ["a", "b", "c"]

let clients = ["x", "y"]

let keys = ["k0", "k1"]

struct Book do
  cents :: Int = 1000
  count :: Int = 0
  writes :: Map<String, Int> = %{}
end deriving(Json)

@entity service Account do
  fn init(_key :: String) = Book {}

  # The attempts of one call decide differently, so an overtaken attempt can contradict its reply.
  call Transfer(name :: String, to :: String) :: Int? do |book|
    Timer.sleep(pick([0, 0, 100]))
    if Random.int(0..4) == 0 do
      (book, None)
    else
      Account.credit(to, 10)
      let writes = book.writes.put(name, book.writes.get_or(name, 0) + 1)
      (
        %{book | cents: book.cents - 10, count: book.count + 1, writes: writes},
        Some(book.count + 1)
      )
    end
  end

  cast Credit(amount :: Int) do |book|
    %{book | cents: book.cents + amount}
  end

  call Audit() :: Book do |book|
    (book, book)
  end
end

fn pick<T>(items :: List<T>) = Random.pick(items).unwrap()

# Each call is its own client in the history, so that no failed call can hide a doubled write.
fn transfer() do
  let name = "c${Random.int(0..1000000000000)}"
  let key = pick(keys)
  let timeout = pick([50, lease_ms, 30000, 30000])
  Sim.note("event", "${Timer.now_ms()} ${name} start ${name} write ${key}")
  let result = case Service.attempt(fn ->
    Account.transfer(key, name, pick(keys), timeout: timeout)
  end) do
    Ok(Some(count)) -> "${count}"
    Ok(None) -> "Declined"
    Err(Refused(text)) when text.contains("the store keeps rejecting") -> "Refused"
    Err(Timeout) -> "Timeout"
    Err(NoProcess) -> "NoProcess"
    Err(error) -> panic("a call failed: ${error}")
  end
  Sim.note("event", "${Timer.now_ms()} ${name} end ${name} ${result}")
end

# `Sim.chaos` alone seldom breaks a connection between a request and its reply.
actor connection_breaker(machine :: String) do
  Timer.sleep(Random.int(1..40))
  for name in nodes do
    Sim.reset(machine, name)
  end
end

fn writer(machine :: String) do
  while not is_calm() do
    if Random.int(0..3) == 0 do
      spawn(connection_breaker, machine)
    end
    transfer()
    Timer.sleep(Random.int(1..lease_ms))
  end
end

fn client(machine :: String) do
  while Node.start_client_from_env().is_err() do
    Timer.sleep(100)
  end
  for job in [1, 2].map(fn _ -> Job.async(fn -> writer(machine) end) end) do
    Job.await(job).unwrap()
  end
  Sim.note("client", "done")
  Timer.sleep(3600000)
end

fn node(removed :: String) do
  install_probes(removed)
  Node.start_from_env().unwrap()
end

fn restart_cluster() do
  let stop = pick([Sim.crash, Sim.stop])
  for name in nodes do
    stop(name)
  end
  for name in nodes do
    Sim.restart(name)
  end
end

# Returns the accounts once their credits have arrived, or after `attempts` further tries.
fn audit(attempts :: Int) -> List<Book> do
  let books = Sim.on("x", fn -> keys.map(fn key -> Account.audit(key) end) end).unwrap()
  if attempts == 0 or books.map(fn book -> book.cents end).sum() == 1000 * keys.length() do
    books
  else
    Timer.sleep(lease_ms / 2)
    audit(attempts - 1)
  end
end

# `removed` names the safeguard that the nodes lack, or is "".
fn check_history(removed :: String) -> List<String> do
  let env = %{"MESH_LEASE_MS" => "${lease_ms}", "MESH_ENTITIES_MAX" => pick(["1", "100"])}
  for name in nodes do
    Sim.start(name, env, fn -> node(removed) end)
  end
  Sim.start("x", fn -> client("x") end)
  Sim.start("y", %{"MESH_CONNECT" => "a,b,c"}, fn -> client("y") end)
  Sim.chaos(chaos_ms)
  if Random.int(0..2) == 0 do
    restart_cluster()
  end
  calm_down()
  Sim.eventually("all calls return", 40000, fn -> Sim.notes("client").size() == 2 end)
  let events = Sim.history("event").map(fn ((_, event)) -> event end)
  assert_eq(violations(events, Json.encode(audit(20)), 0), [])
  events
end

test("no call of a client is doubled or lost") do
  let removed = Env.get("REMOVED_SAFEGUARD", "")
  Sim.run(fn ->
    let events = check_history(removed)
    for result in ["Declined", "Timeout"] do
      Sim.sometimes("a call is ${result}", events.any(fn event -> event.ends_with(result) end))
    end
    for event in ["failover", "repetition of a client"] do
      Sim.sometimes("there is a ${event}", has_seen(event))
    end
  end)
end
