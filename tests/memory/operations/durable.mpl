from Support import confirm, confirmed, crash, late, long, release, until

@entity service Document do
  fn init(_key :: String) = ""

  call Echo(text :: String) :: String do |state|
    (state, text)
  end

  call Put(text :: String) :: Bool do |_|
    (text, true)
  end

  call Crash(text :: String) :: Bool do |_|
    (crash(text), true)
  end

  cast Block() do |state|
    confirm()
    late(state)
  end

  call Forward(text :: String, ms :: Int) :: Bool do |state|
    Document.note(Service.key(), text, after: ms, timer: "note")
    (state, true)
  end

  call Cancel() :: Bool do |state|
    Service.cancel("note")
    (state, true)
  end

  call Delete() :: Bool do |state|
    Service.delete()
    (state, true)
  end

  call Home() :: String do |state|
    (state, Node.self())
  end

  cast Note(_text :: String) do |state|
    confirm()
    state
  end
end

@step fn copy(text :: String) -> String = text

@step(retries: 0) fn refuse(_text :: String) -> String = Workflow.retry("planned")

@step(retries: 0) fn explode(text :: String) -> String = crash(text)

@step(retries: 0, timeout: 1) fn stall(text :: String) -> String do
  Timer.sleep(long())
  text
end

@step(retries: 0) fn record(text :: String, crashes :: Bool) -> String ! String do
  let pool = Pool.open("sqlite::memory:", 1, 1, long())?
  Workflow.transaction(pool, fn _ ->
    Ok(if crashes do
      crash(text)
    else
      text
    end)
  end)
end

fn texts() -> Signal<String> = Signal.of("texts")

fn parts() -> Stream<String> = Stream.of("parts")

@step fn announce(text :: String) = Workflow.emit(parts(), text)

@workflow fn flow(kind :: String, text :: String) -> String ! String do
  Workflow.on_failure(fn -> copy(text) end)
  case kind do
    "copy" -> Ok(copy(text))
    "refuse" -> Workflow.attempt(fn -> refuse(text) end)
    "stall" -> Workflow.attempt(fn -> stall(text) end)
    "explode" -> Ok(explode(text))
    "record" -> record(text, false)
    "abort" -> record(text, true)
    "emit" ->
      Workflow.emit(parts(), text)
      announce(text)
      Ok("")
    "sleep" ->
      Workflow.sleep(1)
      Ok(Workflow.receive(texts(), 1).unwrap_or(text))
    _ -> Ok(Workflow.receive(texts(), long()).unwrap())
  end
end

@cluster pub fn work(_text :: String) = confirm()

fn outcome(kind :: String, text :: String) = Workflow.await(
  Workflow.start(Crypto.uuid4(), flow, kind, text),
  long()
)

# Return a new key of an entity that is on this node, or on the other one.
fn key(is_local :: Bool) -> String do
  let candidate = Crypto.uuid4()
  if (Document.home(candidate) == Node.self()) == is_local do
    candidate
  else
    key(is_local)
  end
end

pub fn run(name :: String, payload :: String) -> Bool do
  let id = key(Node.self() != "")
  case name do
    "call" -> Document.echo(id, payload, timeout: long()) == payload
    "call with an id" -> Document.echo(id, payload, id: "a") == payload
    "call crashes" -> Service.attempt(fn -> Document.crash(id, payload) end).is_err()
    "call times out" ->
      spawn(fn -> Document.block(id) end)
      confirmed()
      Service.attempt(fn -> Document.echo(id, payload, timeout: 20) end).is_err() and release()
    "cast" -> Document.note(id, payload) == () and confirmed()
    "state is replaced" -> Document.put(id, payload) and Document.put(id, "")
    "state is deleted" -> Document.put(id, payload) and Document.delete(id)
    "timer fires" -> Document.forward(id, payload, 1) and confirmed()
    "timer is cancelled" -> Document.forward(id, payload, long()) and Document.cancel(id)
    "query" -> Pool.query(Entity.database(), "SELECT $1 AS text", [payload]).is_ok()
    "query fails" -> Pool.query(Entity.database(), "SELECT absent($1)", [payload]).is_err()
    "lease" -> Lease.hold(id, fn _ -> payload end) == Ok(payload)
    "lease holder crashes" -> Job.await(
      Job.async(fn -> Lease.hold(id, fn _ -> crash(payload) end).unwrap() end)
    ).is_err()
    "workflow" -> outcome("copy", payload) == Ok(Ok(payload))
    "workflow sleeps" -> outcome("sleep", payload) == Ok(Ok(payload))
    "step fails" -> outcome("refuse", payload).unwrap().is_err()
    "step times out" -> outcome("stall", payload).unwrap().is_err()
    "step crashes" -> outcome("explode", payload).is_err()
    "transaction" -> outcome("record", payload) == Ok(Ok(payload))
    "transaction crashes" -> outcome("abort", payload).is_err()
    "schedule" ->
      Workflow.schedule(id, flow, "copy", payload, cron: "0 0 29 2 *")
      Workflow.unschedule(id) == ()
    "signal" ->
      let started = Workflow.start(id, flow, "wait", "")
      Workflow.signal(started, texts(), payload)
      Workflow.await(started, long()) == Ok(Ok(payload))
        and not Workflow.try_signal(started, texts(), payload)
    "stream" -> Workflow.read(Workflow.start(id, flow, "emit", payload), parts(), 0, long()).count()
      == 2
    "await times out and run is cancelled" ->
      let started = Workflow.start(id, flow, "wait", payload)
      let timed_out = Workflow.await(started, 1).is_err()
      Workflow.resume(started)
      let _ = (Workflow.runs(flow, 1), Workflow.count(flow))
      Workflow.cancel(started)
      timed_out and Workflow.await(started, long()).is_err() and Workflow.status(started).is_ok()
    "keyed work" ->
      Continuity.submit_declared_work("Durable.work", id, payload).unwrap()
      confirmed()
      until(fn -> Continuity.status(id).unwrap().phase == "completed" end)
      # Evict the record from the cache of its node.
      key(true) != key(false)
    "remote call" -> Document.echo(key(false), payload) == payload
    "remote call crashes" -> Service.attempt(fn -> Document.crash(key(false), payload) end).is_err()
    _ -> false
  end
end
