# A node with three entity types, controlled through stdin.
#
# A command has the form `TAG VERB ARGUMENT…`. Each command runs in its own process, which prints
# `TAG RESULT` when it has finished.

@python("probes.install", :here) fn install_probes()
@python("probes.record", :here) fn record(event :: String)
@python("probes.start_call", :here) fn start_call(kind :: String, key :: String) -> String
@python("probes.die", :here) fn die()
@python("probes.set_flag", :here) fn set_flag(name :: String, value :: Bool)
@python("probes.flag", :here) fn flag(name :: String) -> Bool
@python("probes.count", :here) fn count(name :: String)
@python("probes.report", :here) fn report(name :: String) -> String

struct Book do
  cents :: Int
  count :: Int
  writes :: Map<String, Int>
end

# The newer build adds the field `label` and rewrites these two functions.
fn label_of(_book :: Book) = "unsupported"

fn with_label(book :: Book, _label :: String) = book

struct Balance do
  cents :: Int
  count :: Int
end deriving(Row)

fn transfers() -> Group<(String, Int)> = Group.of("transfers")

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

@entity service Account do
  fn init(_key :: String) = Book {
    cents: 1000,
    count: 0,
    writes: %{}
  }

  call Transfer(name :: String, to :: String, amount :: Int) :: Int do |book|
    let moved = Math.min(amount, book.cents)
    let client = name.split("/")[0]
    let writes = book.writes.put(client, book.writes.get_or(client, 0) + 1)
    Account.credit(to, moved)
    Group.publish(transfers(), (name, book.count + 1))
    (%{book | cents: book.cents - moved, count: book.count + 1, writes: writes}, book.count + 1)
  end

  cast Credit(amount :: Int) do |book|
    %{book | cents: book.cents + amount}
  end

  call Count() :: Int do |book|
    (book, book.count)
  end

  call Audit() :: String do |book|
    (book, "[${book.cents}, ${book.count}, ${Json.encode(book.writes)}]")
  end

  call Owner() :: String do |book|
    (book, Node.self())
  end

  call Label() :: String do |book|
    (book, label_of(book))
  end

  cast SetLabel(label :: String) do |book|
    with_label(book, label)
  end

  fn view(book) = balance_of(book)
end

fn wait_while_slow(poll_ms :: Int) do
  while flag("slow") do
    Timer.sleep(poll_ms)
  end
end

@entity service Counter do
  fn init(_key :: String) = 0

  call Add(amount :: Int) :: Int do |total|
    (total + amount, total + amount)
  end

  call Work(ms :: Int) :: Int do |total|
    Timer.sleep(ms)
    (total + 1, total + 1)
  end

  call Total() :: Int do |total|
    (total, total)
  end

  # Debits an account, and then waits. Returns the count of the account.
  call Buy(name :: String, account :: String) :: Int do |total|
    record("began ${name}")
    let debited = retried(fn ->
      Account.transfer(account, name, "k0", 10, id: name, timeout: patience())
    end)
    wait_while_slow(100)
    (total + 1, debited)
  end

  # Casts to the keys that consist of `prefix` and a number below `keys`. The key with the number
  # `poisoned` also gets a cast that kills its node.
  cast Broadcast(prefix :: String, keys :: Int, poisoned :: Int) do |total|
    for n in 0..keys do
      Counter.increase("${prefix}${n}")
      if n == poisoned do
        Counter.crash("${prefix}${n}")
      end
    end
    total
  end

  cast Increase() do |total|
    count("increasing")
    # The turn is then still running when a neighbour kills the node.
    Timer.sleep(20)
    wait_while_slow(2000)
    total + 1
  end

  cast Crash() do |total|
    die()
    total + 1
  end

  call CrashNow() :: Int do |total|
    die()
    (total + 1, total + 1)
  end

  cast Put(value :: Int) do |_total|
    value
  end

  cast Remove() do |total|
    Service.delete()
    total
  end
end

fn wall_clock() = DateTime.to_unix_ms(DateTime.utc_now())

# The state has the lateness in milliseconds of each timer that has fired.
@entity service Alarm do
  fn init(_key :: String) -> List<Int> = []

  # Returns the number of timers that have fired so far.
  call Set(delay :: Int) :: Int do |rings|
    Alarm.ring(Service.key(), wall_clock() + delay, after: delay, timer: "ring")
    (rings, rings.length())
  end

  cast Ring(due :: Int) do |rings|
    rings ++ [wall_clock() - due]
  end

  cast Sabotage() do |rings|
    Alarm.explode(Service.key())
    Alarm.ring(Service.key(), wall_clock())
    rings
  end

  cast Explode() do |_rings|
    panic("this handler always panics")
  end

  call Rings() :: List<Int> do |rings|
    (rings, rings)
  end
end

fn patience() = Env.get_int("CALL_TIMEOUT_MS", 30000)

fn outcome(body :: Fun() -> Int) -> String do
  case Service.attempt(body) do
    Ok(value) -> "${value}"
    Err(Crashed(text)) -> "Crashed ${text}"
    Err(Refused(text)) -> "Refused ${text}"
    Err(error) -> "${error}"
  end
end

# An eviction of this node fails its open calls. The body must be idempotent.
fn retried<T>(body :: Fun() -> T) -> T do
  case Service.attempt(body) do
    Ok(value) -> value
    Err(Timeout) -> retried(body)
    Err(error) -> panic("${error}")
  end
end

fn recorded(kind :: String, key :: String, body :: Fun(String) -> Int) -> String do
  let name = start_call(kind, key)
  let result = outcome(fn -> body(name) end)
  record("end ${name} ${result}")
  result
end

fn accounts() = (0..24).to_list().map(fn n -> "k${n}" end)

fn any_account() = Random.pick(accounts()).unwrap()

fn read(key :: String) = recorded("read", key, fn _ -> Account.count(key, timeout: patience()) end)

fn write(key :: String) do
  let to = any_account()
  let amount = Random.int(1..300)
  recorded("write", key, fn name ->
    Account.transfer(key, name, to, amount, timeout: patience())
  end)
end

fn query(key :: String) do
  let name = start_call("query", key)
  let result = case Pool.query(Entity.database(), "SELECT * FROM balance WHERE key = $1", [key]) do
    Ok([]) -> "absent"
    Ok(rows) -> "${Balance.from_row(rows[0]).unwrap().count}"
    Err(text) when text.contains("the view balance is incomplete") -> "Incomplete"
    Err(text) when text.contains("this build has no view balance") -> "Incomplete"
    Err(text) -> "Failed ${Json.encode(text)}"
  end
  record("end ${name} ${result}")
end

fn concurrently<A, B>(items :: List<A>, body :: Fun(A) -> B) -> List<B> do
  items
    .map(fn item -> Job.async(fn -> body(item) end) end)
    .map(fn job -> Job.await(job).unwrap() end)
end

# Runs `body` for the numbers from `first` up to `limit`, 500 at a time.
fn in_batches<T>(first :: Int, limit :: Int, body :: Fun(Int) -> T) -> List<T> do
  if first < limit do
    let results = concurrently((first..Math.min(first + 500, limit)).to_list(), body)
    results ++ in_batches(first + 500, limit, body)
  else
    []
  end
end

fn on_accounts<T>(body :: Fun(String) -> T) -> List<T> do
  concurrently(accounts(), fn key -> retried(fn -> body(key) end) end)
end

fn client(number :: Int) do
  while flag("load") do
    let key = any_account()
    let _ = if number % 3 == 0 do
      read(key)
    else
      write(key)
    end
    # A query waits for an incomplete view, so the other writers keep up the load.
    if number % 3 == 1 do
      query(key)
    end
    Timer.sleep(Random.int(1..Env.get_int("CLIENT_PAUSE_MS", 40)))
  end
end

actor flood_caller(key :: String, ms :: Int) do
  let result = outcome(fn -> Counter.work(key, ms, timeout: 600000) end)
  count(if result.to_int() == None do
    result
  else
    "answered"
  end)
end

# Starts ten calls in the time that the handler needs for one, without waiting for the replies.
fn flood(key :: String, ms :: Int) do
  while flag("flood") do
    for _ in 0..100 do
      count("started")
      spawn(flood_caller, key, ms)
    end
    Timer.sleep(10 * ms)
  end
end

actor subscriber() do
  receive do
    (name, number) -> record("published ${name} ${number}")
  end
  subscriber()
end

fn open_exports() = Pool.open("sqlite:${Env.get("EXPORTS", "")}", 1, 1, 40000).unwrap()

# Returns the number of new rows, which is 0 if the table has seen a greater token.
fn export(db :: PoolHandle, token :: Int) -> Int ! String do
  # A node that is paused during a write keeps the lock, so the write should be short.
  Pool.execute(db, "PRAGMA synchronous = OFF", [])?
  let row = "SELECT $1, CAST($2 AS BIGINT) AS mine"
  let check = "NOT EXISTS (SELECT 1 FROM exports WHERE token > mine)"
  let sql = "INSERT INTO exports ${row} WHERE ${check}"
  Pool.execute(db, sql, [Env.get("CLIENT", ""), "${token}"])
end

# Continues after a rejected write, so that the history shows each overlap.
fn hold(db :: PoolHandle, token :: Int) -> Int do
  record("held ${token}")
  let _ = export(db, token)
  Timer.sleep(40)
  hold(db, token)
end

actor contender(db :: PoolHandle) do
  let _ = Lease.hold("export", fn token -> hold(db, token) end)
  contender(db)
end

fn fill(n :: Int) = retried(fn -> Counter.put("n${n}", n + 1) end)

fn total_of(key :: String) = retried(fn -> Counter.total(key) end)

fn buy(key :: String, account :: String) do
  recorded("write", account, fn name -> Counter.buy(key, name, account, timeout: 60000) end)
end

fn broadcast(prefix :: String, keys :: Int, poisoned :: Int, id :: String) do
  retried(fn -> Counter.broadcast(prefix, prefix, keys, poisoned, id: id) end)
end

fn set(key :: String, delay :: Int) = retried(fn -> Alarm.set(key, delay, id: "${delay}") end)

fn rings(key :: String) = retried(fn -> Alarm.rings(key) end)

fn int(text :: String) = text.to_int().unwrap()

fn done(_) = "done"

fn run(words :: List<String>) -> String do
  case words do
    ["flag", name, value] -> done(set_flag(name, value == "on"))
    ["report", name] -> report(name)
    ["connect", node] -> "${Node.connect(node)}"
    ["export", token] -> "${export(open_exports(), int(token))}"
    ["load"] -> done(concurrently((0..Env.get_int("CLIENTS", 12)).to_list(), client))
    ["read", key] -> read(key)
    ["write", key] -> write(key)
    ["write-all"] -> done(concurrently(accounts(), write))
    ["owners"] -> on_accounts(Account.owner).join(" ")
    ["audit"] -> on_accounts(Account.audit).join(";")
    ["set-labels", text] -> done(
      on_accounts(fn key -> Account.set_label(key, "${text}-${key}") end)
    )
    ["labels"] -> on_accounts(Account.label).join(" ")
    ["add", key, amount, id] -> "${retried(fn -> Counter.add(key, int(amount), id: id) end)}"
    ["try-total", key] -> outcome(fn -> Counter.total(key, timeout: patience()) end)
    ["total", key] -> "${total_of(key)}"
    ["totals", prefix, limit] -> "${in_batches(0, int(limit), fn n -> total_of("${prefix}${n}") end)}"
    ["buy", key, account] -> buy(key, account)
    ["broadcast", prefix, keys, poisoned, id] -> done(
      broadcast(prefix, int(keys), int(poisoned), id)
    )
    ["crash", key] -> outcome(fn -> Counter.crash_now(key, timeout: patience()) end)
    ["remove", key] -> done(retried(fn -> Counter.remove(key) end))
    ["keys", previous, limit] -> retried(fn -> Counter.keys(Some(previous), int(limit)) end)
      .join(" ")
    ["fill", first, limit] -> done(in_batches(int(first), int(limit), fill))
    ["flood", key, ms] -> done(flood(key, int(ms)))
    ["set-all", first, limit, delay] -> done(
      in_batches(int(first), int(limit), fn n -> set("n${n}", int(delay)) end)
    )
    ["set", key, delay] -> done(set(key, int(delay)))
    ["sabotage", key] -> done(retried(fn -> Alarm.sabotage(key, id: "sabotage") end))
    ["rings", key] -> "${rings(key)}"
    ["rings", first, limit] -> "${concurrently((int(first)..int(limit)).to_list(), fn n -> rings("n${n}") end)}"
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
  install_probes()
  let name = Env.get("NODE", "")
  if name != "" && Node.start(name, Env.get("COOKIE", "a cookie for tests")) != 0 do
    panic("cannot start ${name}")
  end
  Group.join(transfers(), spawn(subscriber))
  spawn(contender, open_exports())
  for line in IO.lines() do
    spawn(command, line)
  end
end
