# The effects of steps and bodies, in order. Steps pass no `id:` (W0011), so every attempt shows.
@entity service Trail do
  fn init() -> List<String> = []

  call Add(event :: String) :: Int do |events|
    let more = events.append(event)
    (more, more.filter(fn other -> other == event end).length())
  end

  cast Note(event :: String) do |events|
    events.append(event)
  end

  call Events() :: List<String> do |events|
    (events, events)
  end

  call Reject(event :: String) :: Int do |events|
    if not events.contains("repaired") do
      panic("broken")
    end
    (events.append(event), 1)
  end

  call Launch(id :: String) :: Run<Int> do |events|
    let run = Workflow.start(id, summing, 1)
    Workflow.signal(run, numbers(), 41)
    (events, run)
  end
end

fn approval() -> Signal<Bool> = Signal.of("approval")

fn numbers() -> Signal<Int> = Signal.of("numbers")

fn state_of(run) = Workflow.status(run).unwrap().state

fn result_of(run) = Workflow.await(run, 10000)

# The numbers of the steps that have arrived, and of those that may pass.
@entity service Gate do
  fn init() = (0, 0)

  call Arrive() :: Int do |(arrived, passed)|
    ((arrived + 1, passed), arrived)
  end

  call Counts() :: (Int, Int) do |counts|
    (counts, counts)
  end

  cast Open() do |(arrived, _)|
    (arrived, arrived)
  end
end

fn pass_gate() do
  let number = Gate.arrive()
  while Tuple.second(Gate.counts()) <= number do
    Timer.sleep(1)
  end
end

fn await_gate(arrivals :: Int) do
  while Tuple.first(Gate.counts()) < arrivals do
    Timer.sleep(1)
  end
end

@step fn record(event :: String) -> Int = Trail.add(event)

@step fn charge(cents :: Int) -> String ! String do
  Trail.add("charge")
  if cents == 7 do
    pass_gate()
  end
  if cents < 0 do
    Err("declined")
  else
    Ok("receipt")
  end
end

@step fn ship(order :: String) -> String ! String do
  Trail.add("ship")
  if order == "lost" do
    Err("no carrier")
  else
    Ok("parcel")
  end
end

@workflow fn checkout(order :: String, cents :: Int) -> String ! String do
  if cents > 50000 and Workflow.receive(approval(), 86400000) != Some(true) do
    return Err("not approved")
  end
  Workflow.on_failure(fn -> record("apologize") end)
  let receipt = charge(cents)?
  Workflow.on_failure(fn -> record("refund ${receipt}") end)
  let parcel = ship(order)?
  Trail.note("shipped ${parcel}")
  Ok(parcel)
end

describe("runs") do
  test("a saga completes, and the same id gives the same run") do
    let run = Workflow.start("a", checkout, "a", 100)
    assert_eq(result_of(run), Ok(Ok("parcel")))
    assert_eq(Workflow.start("a", checkout, "a", 100), run)
    assert_eq(result_of(Workflow.handle("a", checkout)), Ok(Ok("parcel")))
    assert_eq(Workflow.await(run, 0), Ok(Ok("parcel")))
    assert_eq(Trail.events(), ["charge", "ship", "shipped parcel"])
  end

  test("other arguments for the same id are refused") do
    Workflow.start("a", checkout, "a", 100)
    let again = Service.attempt(fn -> Workflow.start("a", checkout, "a", 101) end)
    assert_eq(again, Err(Refused("the run `a` exists, and was started with other arguments")))
  end

  test("an unknown run is not found") do
    let run = Workflow.handle("missing", checkout)
    assert_eq(result_of(run), Err(NotFound))
    assert_eq(Workflow.status(run), Err(NotFound))
    let missing = Err(Refused("the run does not exist"))
    assert_eq(Service.attempt(fn -> Workflow.signal(run, approval(), true) end), missing)
    assert_eq(Service.attempt(fn -> Workflow.cancel(run) end), missing)
  end

  test("an error runs the compensations, newest first") do
    assert_eq(result_of(Workflow.start("a", checkout, "lost", 100)), Ok(Err("no carrier")))
    assert_eq(Trail.events(), ["charge", "ship", "refund receipt", "apologize"])
  end

  test("a finished run expires after seven days, and its id is free again") do
    let run = Workflow.start("a", checkout, "a", 100)
    assert(result_of(run).is_ok())
    Entity.advance(7 * 86400000 - 1)
    assert_eq(state_of(run), Completed)
    Entity.advance(1)
    assert_eq(result_of(run), Err(NotFound))
    assert_eq(result_of(Workflow.start("a", checkout, "a", -1)), Ok(Err("declined")))
  end

  test("a handler starts and signals a run with its turn") do
    assert_eq(result_of(Trail.launch("a")), Ok(41))
  end

  test("a stub replaces a step") do
    Test.stub(charge, fn _cents -> Err("stubbed") end)
    assert_eq(result_of(Workflow.start("a", checkout, "a", 100)), Ok(Err("stubbed")))
    assert_eq(charge(1), Err("stubbed"))
  end

  test("a step is a plain call outside of a body") do
    assert_eq(charge(1), Ok("receipt"))
    assert(key() != key())
  end
end

@workflow fn summing(count :: Int) -> Int do
  let values = for _ in 0..count do
    Workflow.receive(numbers(), 1000).unwrap_or(-1)
  end
  values.reduce(0, fn total, value -> total * 100 + value end)
end

@workflow fn napping(naps :: Int) -> Int do
  let start = Workflow.now()
  for nap in 0..naps do
    record("nap ${nap}")
    Workflow.sleep(3600000)
  end
  (Workflow.now().to_unix_ms() - start.to_unix_ms()) / 3600000
end

@workflow fn counting(total :: Int) -> Int do
  case Workflow.receive(numbers(), 86400000) do
    Some(0) -> total
    Some(value) -> counting(total + value)
    None -> -1
  end
end

describe("waits") do
  test("a run waits for its approval, also across a restart") do
    let run = Workflow.start("a", checkout, "a", 60000)
    Entity.advance(86399999)
    let status = Workflow.status(run).unwrap()
    assert_eq((status.state, status.operation), (Waiting, "receive approval"))
    assert_eq(Workflow.await(run, 1), Err(Timeout))
    Entity.restart()
    Workflow.signal(run, approval(), true)
    assert_eq(result_of(run), Ok(Ok("parcel")))
  end

  test("a receive times out") do
    let run = Workflow.start("a", checkout, "a", 60000)
    Entity.advance(86400000)
    assert_eq(result_of(run), Ok(Err("not approved")))
  end

  test("signals are ordered, and an id delivers one once") do
    let run = Workflow.start("a", summing, 4)
    Workflow.signal(run, approval(), true)
    Workflow.signal(run, numbers(), 1)
    Workflow.signal(run, numbers(), 2, id: "two")
    Workflow.signal(run, numbers(), 2, id: "two")
    Entity.restart()
    Workflow.signal(run, numbers(), 3)
    Workflow.signal(run, numbers(), 4)
    assert_eq(result_of(run), Ok(1020304))
  end

  test("a replay repeats no step, and keeps the recorded time") do
    let run = Workflow.start("a", napping, 12)
    Entity.advance(5 * 3600000)
    Entity.restart()
    Entity.advance(7 * 3600000)
    assert_eq(result_of(run), Ok(12))
    assert_eq(Trail.events(), for nap in 0..12 do
      "nap ${nap}"
    end)
  end

  test("a tail call keeps the unread signals") do
    let run = Workflow.start("a", counting, 0)
    for value in [1, 2, 3] do
      Workflow.signal(run, numbers(), value)
    end
    Entity.restart()
    Workflow.signal(run, numbers(), 0)
    assert_eq(result_of(run), Ok(6))
  end
end

@step fn key() -> String = Workflow.idempotency_key()

@step(retries: 2) fn flaky(failures :: Int) -> String do
  if Trail.add(Workflow.idempotency_key()) <= failures do
    Workflow.retry("busy")
  end
  Workflow.id()
end

@step(retries: 0, timeout: 1) fn hanging() = pass_gate()

@step fn huge() -> String = "x".repeat(17000000)

@workflow fn retrying(failures :: Int) -> String do
  Workflow.on_failure(fn -> record("undo") end)
  flaky(failures)
end

@workflow fn attempting() -> List<String> do
  let first = Workflow.attempt(fn -> flaky(9) end)
  let second = Workflow.attempt(fn -> hanging() end)
  let third = Service.attempt(fn -> Trail.reject("x") end)
  Workflow.sleep(1)
  ["${first}", "${second}", "${third}"]
end

@workflow fn failing(mode :: String) -> Int do
  Workflow.on_failure(fn -> record("undo") end)
  case mode do
    "panic" -> panic("a bug")
    "entity" -> Trail.reject("x")
    _ -> huge().length()
  end
end

@workflow fn unwrapping() -> String do
  Workflow.await(Workflow.start("child", retrying, 9), :infinity).unwrap()
end

@workflow fn keys() -> List<String> = [key(), key()]

fn blocked_by(run, text :: String) -> Bool do
  case result_of(run) do
    Err(Blocked(reason)) -> reason.contains(text)
    _ -> false
  end
end

describe("failures") do
  test("a retry has the same idempotency key") do
    let run = Workflow.start("a", retrying, 2)
    Entity.advance(0)
    let status = Workflow.status(run).unwrap()
    assert_eq((status.state, status.error, status.attempts), (Waiting, "busy", 1))
    Entity.advance(3000)
    assert_eq(result_of(run), Ok("a"))
    let events = Trail.events()
    assert_eq(events, [events[0], events[0], events[0]])
  end

  test("other steps, runs and reuses of an id have other keys") do
    let first = result_of(Workflow.start("a", keys)).unwrap()
    let second = result_of(Workflow.start("b", keys)).unwrap()
    Entity.advance(7 * 86400000)
    let third = result_of(Workflow.start("a", keys)).unwrap()
    assert_eq(Set.from_list(first ++ second ++ third).size(), 6)
  end

  test("a step without retries left blocks its run, which can be cancelled") do
    let run = Workflow.start("a", retrying, 9)
    Entity.advance(86400000)
    assert(blocked_by(run, "`step flaky` failed after 3 attempts: busy"))
    assert_eq(Trail.events().length(), 3)
    Workflow.cancel(run)
    Entity.advance(0)
    assert_eq(result_of(run), Err(Cancelled))
    assert_eq(Trail.events().drop(3), ["undo"])
  end

  test("a run that panics at a blocked child stays at its await, and can be cancelled") do
    let run = Workflow.start("a", unwrapping)
    Entity.advance(86400000)
    assert(blocked_by(run, "busy"))
    assert(Workflow.status(run).unwrap().operation.contains("await"))
    Workflow.cancel(run)
    Entity.advance(0)
    assert_eq(result_of(run), Err(Cancelled))
    assert_eq(result_of(Workflow.handle("child", retrying)), Err(Cancelled))
  end

  test("a failure that the body handles is recorded") do
    let run = Workflow.start("a", attempting)
    Entity.advance(3000)
    Trail.note("repaired")
    Entity.advance(1)
    let failures = ["Err(busy)", "Err(it did not finish within 1 ms)", "Err(Crashed(broken))"]
    assert_eq(result_of(run).unwrap().map(fn text -> text.replace("\"", "") end), failures)
  end

  test("a panic, a failed call and an oversized result block a run") do
    for (mode, text) in [("panic", "a bug"), ("entity", "broken"), ("size", "the limit is")] do
      let run = Workflow.start(mode, failing, mode)
      assert(blocked_by(run, text))
      Workflow.cancel(run)
      assert_eq(result_of(run), Err(Cancelled))
    end
    assert_eq(Trail.events(), ["undo", "undo", "undo"])
  end
end

@step(interruptible: true) fn thinking() = pass_gate()

@workflow fn chatting() do
  Workflow.on_failure(fn -> record("undo") end)
  thinking()
end

@workflow fn parent(count :: Int, rounds :: Int) -> List<Int> do
  let runs = for index in 0..count do
    Workflow.start("${Workflow.id()}/${rounds}/${index}", summing, 1)
  end
  if rounds > 1 do
    parent(count, rounds - 1)
  else
    runs.map(fn run -> Workflow.await(run, 500).unwrap_or(-2) end)
  end
end

@workflow fn patient() -> Int do
  let child = Workflow.start("child", summing, 0)
  Workflow.sleep(30 * 86400000)
  Workflow.await(child, 0).unwrap_or(-2)
end

describe("cancellation") do
  test("a cancellation ends a wait") do
    let run = Workflow.start("a", checkout, "a", 60000)
    Entity.advance(0)
    Workflow.cancel(run)
    assert_eq(result_of(run), Err(Cancelled))
    assert_eq(Trail.events(), [])
  end

  test("a step that has begun is finished and compensated") do
    let run = Workflow.start("a", checkout, "a", 7)
    await_gate(1)
    Workflow.cancel(run)
    let status = Workflow.status(run).unwrap()
    assert_eq((status.state, status.operation), (Running, "step charge"))
    Gate.open()
    assert_eq(result_of(run), Err(Cancelled))
    assert_eq(Trail.events(), ["charge", "refund receipt", "apologize"])
  end

  test("a step that has failed is retried despite a cancellation") do
    let run = Workflow.start("a", retrying, 1)
    Entity.advance(0)
    Workflow.cancel(run)
    Entity.advance(1000)
    assert_eq(result_of(run), Ok("a"))
  end

  test("an interruptible step is stopped") do
    let run = Workflow.start("a", chatting)
    await_gate(1)
    Workflow.cancel(run)
    assert_eq(result_of(run), Err(Cancelled))
    assert_eq(Trail.events(), ["undo"])
  end

  test("children are cancelled, also those from before a tail call") do
    let stranger = Workflow.start("a/1/0", summing, 1)
    let run = Workflow.start("a", parent, 2, 2)
    Entity.advance(0)
    Workflow.cancel(run)
    Entity.advance(0)
    for id in ["a/2/0", "a/2/1", "a/1/1"] do
      assert_eq(state_of(Workflow.handle(id, summing)), Cancelled)
    end
    assert_eq((state_of(run), state_of(stranger)), (Cancelled, Waiting))
  end
end

describe("children") do
  test("a parent awaits its children, or times out") do
    let run = Workflow.start("a", parent, 3, 1)
    Entity.advance(0)
    Entity.restart()
    Workflow.signal(Workflow.handle("a/1/2", summing), numbers(), 9)
    Workflow.signal(Workflow.handle("a/1/0", summing), numbers(), 7)
    Entity.advance(500)
    assert_eq(result_of(run), Ok([7, -2, 9]))
  end

  test("a child is kept for as long as its parent may await it") do
    let run = Workflow.start("a", patient)
    Entity.advance(30 * 86400000)
    assert_eq(result_of(run), Ok(0))
    Entity.advance(7 * 86400000)
    assert_eq(result_of(Workflow.handle("child", summing)), Err(NotFound))
  end
end

@step(concurrency: 2) fn narrow(number :: Int) do
  Trail.add("${number}")
  pass_gate()
end

@step(rate: 40) fn paced(number :: Int) = Trail.note("${number}")

@workflow fn narrow_job(number :: Int) = narrow(number)

@workflow fn paced_job(number :: Int) = paced(number)

# Steps that start at the same time have no order.
fn started() -> List<Int> = Trail.events().map(fn event -> event.to_int().unwrap() end).sort()

describe("limits") do
  test("concurrency holds, and a cancelled run leaves the queue") do
    let runs = for number in 0..5 do
      Workflow.start("${number}", narrow_job, number)
    end
    await_gate(2)
    assert_eq(state_of(runs[4]), Queued)
    Workflow.cancel(runs[2])
    assert_eq(result_of(runs[2]), Err(Cancelled))
    assert_eq(started(), [0, 1])
    Gate.open()
    result_of(runs[0]).unwrap()
    result_of(runs[1]).unwrap()
    await_gate(4)
    Gate.open()
    result_of(runs[4]).unwrap()
    assert_eq(started(), [0, 1, 3, 4])
  end

  test("a rate holds in the order of arrival, also for a long queue") do
    for number in 0..160 do
      Workflow.start("${number}", paced_job, number)
    end
    Entity.advance(0)
    Entity.restart()
    for second in 1..4 do
      Entity.advance(999)
      assert_eq(started(), (0..40 * second).to_list())
      Entity.advance(1)
    end
    assert_eq(started(), (0..160).to_list())
  end
end

@workflow fn unhurried() = Workflow.receive(numbers(), :infinity)

@workflow fn unhurried_parent() = Workflow.start("child", unhurried)
  |> Workflow.await(:infinity)

test("a wait with the timeout :infinity outlasts a century") do
  let run = Workflow.start("a", unhurried_parent)
  Entity.advance(100 * 365 * 86400000)
  assert_eq(state_of(run), Waiting)
  Workflow.signal(Workflow.handle("child", unhurried), numbers(), 7)
  assert_eq(Workflow.await(run, :infinity), Ok(Ok(Some(7))))
  assert_eq(:infinity |2> Workflow.await(run), Ok(Ok(Some(7))))
end

@workflow fn configured(settings :: Map<String, Int>) = settings

test("keyword arguments are options only after all arguments of the workflow") do
  let settings = Workflow.start("a", configured, priority: -1)
  assert_eq(result_of(settings), Ok(%{"priority" => -1}))
  let options = "b"
    |> Workflow.start(configured, %{}, tags: %{"tenant" => "ann"}, priority: 1)
  assert_eq(result_of(options), Ok(%{}))
end

@step(retries: 0) fn repaired() = if not Trail.events().contains("repaired") do
  Workflow.retry("broken")
end

@workflow fn tenant_job(number :: Int) -> Int ! String do
  if number == 2 do
    repaired()
  end
  if number == 1 do
    Err("no")
  else
    Ok(number)
  end
end

@step fn blocked_jobs() = Workflow.count(tenant_job, state: Blocked)

@workflow fn tenant_jobs() do
  for number in 0..3 do
    Workflow.start("${number}", tenant_job, number, tags: %{"tenant" => "ann"})
      |> Workflow.await(1000)
  end
  blocked_jobs()
end

@entity service Janitor do
  fn init() = ()

  call Resume() :: Int do |state|
    let blocked = Workflow.runs(tenant_job, 10, state: Blocked)
    for (id, _) in blocked do
      Workflow.resume(Workflow.handle(id, tenant_job))
    end
    (state, blocked.length())
  end
end

test("a program lists, counts and resumes runs") do
  let ann = %{"tenant" => "ann"}
  Workflow.start("other", tenant_job, 1)
  assert_eq(result_of(Workflow.start("a", tenant_jobs)), Ok(1))
  let failed = tenant_job
    |> Workflow.runs(10, tags: ann, failed: true)
  assert_eq(
    for (id, status) in failed do
      (id, status.state, status.failed)
    end,
    [("1", Completed, true)]
  )
  assert_eq(
    for (id, _) in Workflow.runs(tenant_job, 2, after_id: "1") do
      id
    end,
    ["2", "other"]
  )
  Trail.add("repaired")
  assert_eq(Janitor.resume(), 1)
  Entity.advance(0)
  assert_eq(Workflow.count(tenant_job, tags: ann, state: Completed), 3)
  assert_eq(Workflow.count(tenant_job), 4)
end
