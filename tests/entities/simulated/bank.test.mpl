# The history check of entities, stored casts, timers, groups and a lease under random faults.
#
# Clients on three nodes transfer money and query a view. They note each call and each query in the
# format of `../history.py`.

@python("probes.install", :here) fn install_probes(removed :: String)
@python("probes.calm_down", :here) fn calm_down()
@python("probes.is_calm", :here) fn is_calm() -> Bool
@python("probes.has_seen", :here) fn has_seen(event :: String) -> Bool
@python("probes.violations", :here)
fn violations(events :: List<String>, books :: String, pause_ms :: Int) -> List<String>

let lease_ms = 360

let chaos_ms = 1100

let nodes = ["a", "b", "c"]

let keys = ["k0", "k1", "k2"]

# `count` is the number of transfers. `credits` and `rings` have the counts that the previous
# account has sent as casts and as timers. `idle` has the counts that the named timer has carried.
struct Book do
  cents :: Int = 1000
  count :: Int = 0
  writes :: Map<String, Int> = %{}
  credits :: List<Int> = []
  rings :: List<Int> = []
  idle :: List<Int> = []
  padding :: String = ""
end deriving(Eq, Display, Json)

struct Balance do
  cents :: Int
  count :: Int
end deriving(Eq, Row)

fn balance_of(book :: Book) -> Balance? do
  if book.count % 3 == 0 do
    None
  else
    Some(Balance {
      cents: book.cents,
      count: book.count
    })
  end
end

fn next(key :: String) = %{"k0" => "k1", "k1" => "k2"}.get_or(key, "k0")

fn transfers() -> Group<(String, Int)> = Group.of("transfers")

@entity service Account do
  fn init(_key :: String) = Book {}

  call Transfer(name :: String, behaviour :: String) :: Int do |book|
    let key = Service.key()
    let count = book.count + 1
    let amount = Random.int(1..300)
    Account.credit(next(key), amount, count)
    if count % 3 == 0 do
      Account.ring(next(key), count, after: Random.int(1..lease_ms))
    end
    Account.idle(key, count, after: lease_ms / 2, timer: "idle")
    Group.publish(transfers(), (name, count))
    let writes = book.writes.put(name, book.writes.get_or(name, 0) + 1)
    let changed = %{book | cents: book.cents - amount, count: count, writes: writes}
    case behaviour do
      "panic" -> panic("planted panic")
      "oversize" -> (%{changed | padding: "x".repeat(1100000)}, count)
      "wait" -> do
        Timer.sleep(Random.int(1..lease_ms / 4))
        (changed, count)
      end
      "slow" -> do
        Timer.sleep(Random.int(lease_ms / 2..lease_ms * 3 / 2))
        (changed, count)
      end
      _ -> (changed, count)
    end
  end

  cast Credit(amount :: Int, count :: Int) do |book|
    %{book | cents: book.cents + amount, credits: book.credits.append(count)}
  end

  cast Ring(count :: Int) do |book|
    %{book | rings: book.rings.append(count)}
  end

  # A timer that a later transfer has replaced leaves a negative count.
  cast Idle(count :: Int) do |book|
    %{book |
      idle: book.idle.append(if count == book.count do
        count
      else
        -count
      end)
    }
  end

  call Count() :: Int do |book|
    (book, book.count)
  end

  call Audit() :: Book do |book|
    (book, book)
  end

  fn view(book) = balance_of(book)
end

fn record(client :: String, event :: String) do
  Sim.note("event", "${Timer.now_ms()} ${client} ${event}")
end

fn refusal(text :: String) -> String do
  if not text.contains("the store keeps rejecting") do
    panic("a call was refused: ${text}")
  end
  "Refused"
end

# Each call is its own client in the history, so that no failed call can hide a doubled write.
fn recorded(kind :: String, key :: String, body :: Fun(String) -> Int) do
  let name = "c${Random.int(0..1000000000000)}"
  record(name, "start ${name} ${kind} ${key}")
  let result = case Service.attempt(fn -> body(name) end) do
    Ok(count) -> "${count}"
    Err(Crashed(_)) -> "Crashed"
    Err(Refused(text)) -> refusal(text)
    Err(error) -> "${error}"
  end
  record(name, "end ${name} ${result}")
end

fn retried<T>(body :: Fun() -> T) -> T do
  case Service.attempt(body) do
    Ok(value) -> value
    Err(Timeout) | Err(NoProcess) -> retried(body)
    Err(Refused(text)) -> do
      let _ = refusal(text)
      retried(body)
    end
    Err(error) -> panic("a call failed: ${error}")
  end
end

fn pick<T>(items :: List<T>) = Random.pick(items).unwrap()

fn patience() = pick([lease_ms / 8, lease_ms, 4 * lease_ms])

fn transfer(key :: String, name :: String) do
  let behaviour = case Random.int(0..40) do
    0 -> "panic"
    1 -> "oversize"
    2 | 3 | 4 | 5 -> "wait"
    6 | 7 -> "slow"
    _ -> "plain"
  end
  Account.transfer(key, name, behaviour, timeout: patience())
end

fn transfer_with_id(key :: String, name :: String) do
  let attempt = fn -> Account.transfer(key, name, "plain", id: name, timeout: patience()) end
  let count = retried(attempt)
  assert_eq(retried(attempt), count)
  count
end

fn concurrently(bodies :: List<Fun() -> ()>) do
  for job in bodies.map(Job.async) do
    Job.await(job).unwrap()
  end
end

fn stored_balance(key :: String) -> Balance? ! String do
  let rows = Pool.query(Entity.database(), "SELECT * FROM balance WHERE key = $1", [key])?
  Ok(rows.map(fn row -> Some(Balance.from_row(row).unwrap()) end).append(None)[0])
end

fn query(key :: String) do
  let name = "q${Random.int(0..1000000000000)}"
  record(name, "start ${name} query ${key}")
  let result = case stored_balance(key) do
    Ok(Some(balance)) -> "${balance.count}"
    Ok(None) -> "absent"
    Err(text) when text.contains("the connection to the database was lost") -> "NoProcess"
    Err(text) -> panic("a query failed: ${text}")
  end
  record(name, "end ${name} ${result}")
end

fn writer() do
  while not is_calm() do
    let key = pick(keys)
    let write = pick([transfer, transfer, transfer, transfer_with_id])
    recorded("write", key, fn name -> write(key, name) end)
    query(key)
    Timer.sleep(Random.int(1..lease_ms))
  end
end

fn read(key :: String) = recorded("read", key, fn _ ->
  Account.count(key, timeout: lease_ms / 4)
end)

# It never waits for long, so a node that has lost its accounts keeps reading them.
fn reader() do
  while not is_calm() do
    concurrently(keys.map(fn key -> fn -> read(key) end end))
    Timer.sleep(Random.int(lease_ms / 2..lease_ms * 3 / 2))
  end
end

actor subscriber(node :: String) do
  receive do
    (name, count) -> record(node, "published ${name} ${count}")
  end
  subscriber(node)
end

actor contender(holder :: String) do
  let _ = Lease.hold("export", fn token ->
    for _ in 0..Random.int(2..12) do
      record(holder, "held ${token}")
      Timer.sleep(lease_ms / 4)
    end
  end)
  if not is_calm() do
    contender(holder)
  end
end

fn node(name :: String, removed :: String) do
  install_probes(removed)
  Node.start_from_env().unwrap()
  if name == "a" do
    Group.join(transfers(), spawn(subscriber, name))
  end
  spawn(contender, "${name}${Random.int(0..1000000)}")
  concurrently([reader, writer])
  Sim.note("clients", "done")
  Timer.sleep(3600000)
end

# `Sim.chaos` alone seldom makes a client send a call again that its owner has already received.
actor connection_breaker() do
  Timer.sleep(Random.int(chaos_ms / 4..chaos_ms))
  for (one, other) in [("a", "b"), ("b", "c"), ("c", "a")] do
    Sim.reset(one, other)
  end
end

fn audit(name :: String) -> List<Book> do
  Sim.on(name, fn -> keys.map(fn key -> retried(fn -> Account.audit(key) end) end) end).unwrap()
end

# Returns whether each account's casts and timers have arrived once, and its casts in order.
fn is_delivered(books :: List<Book>) -> Bool do
  books.zip(books.drop(1).append(books[0])).all(fn ((sender, receiver)) ->
    let counts = (1..sender.count + 1).to_list()
    receiver.credits == counts
      and receiver.rings.sort() == counts.filter(fn count -> count % 3 == 0 end)
      and sender.idle == counts.filter(fn count -> sender.idle.contains(count) end)
      and (sender.count == 0 or sender.idle.contains(sender.count))
  end)
end

fn settled_books(attempts :: Int) -> List<Book> do
  let books = audit(pick(nodes))
  if attempts == 0 or is_delivered(books) do
    books
  else
    Timer.sleep(lease_ms / 4)
    settled_books(attempts - 1)
  end
end

# `removed` names the safeguard that the nodes lack, or is "".
fn check_history(removed :: String) -> (List<String>, List<Book>) do
  Sim.allow_panic("planted panic")
  let env = %{
    "MESH_LEASE_MS" => "${lease_ms}",
    # The short timeouts of `Sim.chaos` last a second, which hardly any of these faults exceeds.
    "MESH_NET_TICKTIME_MS" => pick(["${lease_ms}", "60000"]),
    "MESH_ENTITIES_MAX" => pick(["1", "100", "100"])
  }
  for name in nodes do
    Sim.start(name, env, fn -> node(name, removed) end)
  end
  spawn(connection_breaker)
  Sim.chaos(chaos_ms)
  calm_down()
  if removed == "fence" do
    # Two owners of one shard would block the audit, which would hide the damage.
    for name in nodes do
      Sim.restart(name)
    end
  end
  Sim.eventually("all calls return", 20 * lease_ms, fn -> Sim.notes("clients").size() == 3 end)
  # A node whose clock was ahead has stored timers that are due minutes from now.
  for name in nodes do
    Sim.skew(name, 3600000)
  end
  # A call that failed with `Timeout` can still take effect, so the audit must come last.
  let events = Sim.history("event").map(fn ((_, event)) -> event end)
  let books = settled_books(50)
  assert_eq(violations(events, Json.encode(books), lease_ms / 3), [])
  if not is_delivered(books) do
    panic("wrong delivery: ${books}")
  end
  let rows = Sim.on(pick(nodes), fn -> keys.map(fn key -> stored_balance(key).unwrap() end) end)
  assert_eq(rows, Ok(books.map(balance_of)))
  (events, books)
end

fn check_coverage(events :: List<String>, books :: List<Book>) do
  let has_result = fn result -> events.any(fn event -> event.ends_with(result) end) end
  Sim.sometimes("a call has an unknown outcome", has_result("Timeout"))
  Sim.sometimes("a turn fails", has_result("Crashed"))
  Sim.sometimes("a query finds no row", has_result("absent"))
  Sim.sometimes("the lease moves", has_result("held 3"))
  Sim.sometimes("a group delivers", events.any(fn event -> event.contains("published") end))
  Sim.sometimes("a timer fires", books.any(fn book -> book.rings != [] end))
  let recoveries = ["failover", "fenced commit", "deduplicated retry"]
  for event in recoveries ++ ["rejected commit", "refused turn", "move of a shard during a turn"] do
    Sim.sometimes("there is a ${event}", has_seen(event))
  end
end

test("the history is correct") do
  let removed = Env.get("REMOVED_SAFEGUARD", "")
  Sim.run(fn ->
    let (events, books) = check_history(removed)
    check_coverage(events, books)
  end)
end

test("a few histories are correct") do
  Sim.run(4, fn -> check_history("") end)
end
