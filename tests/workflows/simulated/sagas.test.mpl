# Sagas under random faults, and with a crash at each commit. `probes.py` checks the guarantees.
# The last tests cover the features of `Sim` that workflows need. One file needs only one simulator.

@python("probes.install", :here) fn install_probes(removed :: String, has_faults :: Bool)
@python("probes.calm_down", :here) fn calm_down()
@python("probes.is_calm", :here) fn is_calm() -> Bool
@python("probes.has_skew", :here) fn has_skew() -> Bool
@python("probes.has_seen", :here) fn has_seen(event :: String) -> Bool
@python("probes.begin_step", :here)
fn begin_step(step :: String, subject :: String, key :: String) -> String
@python("probes.end_step", :here) fn end_step(token :: String)
@python("probes.count", :here) fn executions(step :: String, subject :: String) -> Int
@python("probes.was_blocked", :here) fn was_blocked(id :: String) -> Bool
@python("probes.resume_blocked_runs", :here) fn resume_blocked_runs()
@python("probes.violations", :here) fn violations() -> List<String>
@python("probes.choose_boundary", :here) fn choose_boundary()
@python("probes.commit_count", :here) fn commit_count() -> Int

let lease_ms = 300

let chaos_ms = 600

let hour = 3600000

let month = 720 * hour

@entity service Ledger do
  fn init(_order :: String) -> List<String> = []

  call Add(event :: String) :: Int do |events|
    (events.append(event), events.length())
  end

  cast Note(event :: String) do |events|
    events.append(event)
  end

  call Events() :: List<String> do |events|
    (events, events)
  end
end

fn approval() -> Signal<Bool> = Signal.of("approval")

fn sales() -> Signal<String> = Signal.of("sales")

# Returns a token that identifies this execution of the step.
fn work(step :: String, subject :: String, ms :: Int) -> String do
  let token = begin_step(step, subject, Workflow.idempotency_key())
  Sim.note("begun", token)
  Timer.sleep(ms)
  end_step(token)
  Sim.note("ended", token)
  token
end

@step(rate: 1, period: 200) fn charge(order :: String) -> String do
  let token = work("charge", order, 5)
  if order.ends_with("0") and executions("charge", order) == 1 do
    Workflow.retry("busy")
  end
  token
end

@step fn refund(order :: String) -> String do
  let token = work("refund", order, 5)
  if executions("refund", order) == 1 do
    panic("planted panic")
  end
  token
end

# A repetition takes longer, so that a superseded attempt can overtake it.
@step(concurrency: 1) fn ship(order :: String) -> String ! String do
  let token = work("ship", order, 60 + lease_ms * Math.min(executions("ship", order), 1))
  if order.starts_with("lost") do
    Err(token)
  else
    Ok(token)
  end
end

@step(interruptible: true) fn wrap(order :: String) -> String = work("wrap", order, 20)

@step fn book(order :: String) -> String = work("book", order, 0)

@workflow fn packing(order :: String) -> String do
  Ledger.add(order, "pack")
  Workflow.sleep(10)
  wrap(order)
end

@workflow fn tally(bookings :: List<String>) -> List<String> do
  case Workflow.receive(sales(), month) do
    None | Some("") -> bookings
    Some(order) -> tally(bookings.append(book(order)))
  end
end

@workflow fn checkout(order :: String) -> String ! String do
  Ledger.add(order, "reserve")
  Workflow.on_failure(fn -> Ledger.note(order, "release") end)
  if Workflow.receive(approval(), month) != Some(true) do
    return Err("not approved")
  end
  charge(order)
  Workflow.on_failure(fn -> refund(order) end)
  if Workflow.await(Workflow.start("${order}/packing", packing, order), month).is_err() do
    return Err("not packed")
  end
  Workflow.signal(Workflow.handle("tally", tally), sales(), order)
  ship(order)
end

fn pick<T>(items :: List<T>) = Random.pick(items).unwrap()

# Calls `body` on any machine until it succeeds.
fn request<T>(nodes :: List<String>, body :: Fun() -> T) -> T do
  case Sim.on(pick(nodes), fn -> Service.attempt(body) end) do
    Ok(Ok(value)) -> value
    Ok(Err(Crashed(text))) -> panic("a request failed: ${text}")
    _ -> do
      Timer.sleep(lease_ms / 3)
      request(nodes, body)
    end
  end
end

# Returns None for a cancelled run.
fn result_of<T>(nodes :: List<String>, run :: Run<T>, deadline :: Int) -> T? do
  case request(nodes, fn -> Workflow.await(run, 1000) end) do
    Ok(result) -> Some(result)
    Err(Cancelled) -> None
    Err(NotFound) -> panic("${run} is lost")
    Err(error) -> do
      if Timer.now_ms() > deadline do
        panic("${run} is stuck: ${request(nodes, fn -> Workflow.status(run) end)}")
      end
      request(nodes, fn -> resume_blocked_runs() end)
      Timer.sleep(lease_ms / 3)
      result_of(nodes, run, deadline)
    end
  end
end

# Returns whether the order was shipped. `before_cancel` is None if it is not cancelled.
fn customer(nodes :: List<String>, order :: String, before_cancel :: Option<Fun() -> ()>) -> Bool do
  let run = request(nodes, fn -> Workflow.start(order, checkout, order) end)
  request(nodes, fn -> Workflow.signal(run, approval(), order != "denied", id: "approval") end)
  if before_cancel.is_some() do
    before_cancel.unwrap()()
    request(nodes, fn -> Workflow.cancel(run) end)
  end
  let result = result_of(nodes, run, 20000)
  assert(result.is_some() or before_cancel.is_some())
  Sim.note("result", "${order} ${result}")
  result.map(Result.is_ok) == Some(true)
end

fn check_order(nodes :: List<String>, order :: String, is_shipped :: Bool) do
  let events = request(nodes, fn -> Ledger.events(order) end).sort()
  if events != events.dedup() do
    panic("an entity call of ${order} took effect twice: ${events}")
  end
  let is_charged = executions("charge", order) > 0
  let is_refunded = executions("refund", order) > 0
  if is_shipped do
    assert_eq((events, is_charged, is_refunded), (["pack", "reserve"], true, false))
  else if not was_blocked(order) do
    # A cancellation does not finish the operation at which a run is blocked.
    assert_eq((events.contains("release"), is_refunded), (events.contains("reserve"), is_charged))
  end
end

# Waits for the last casts and the cancelled children, for at most `minutes`.
fn final_violations(nodes :: List<String>, minutes :: Int) -> List<String> do
  Entity.advance(0)
  let texts = request(nodes, fn -> violations() end)
  if minutes == 0 or not texts.any(fn text -> text.starts_with("unfinished") end) do
    return texts
  end
  request(nodes, fn -> resume_blocked_runs() end)
  Entity.advance(60000)
  final_violations(nodes, minutes - 1)
end

# Places the orders at once, and checks their effects after `disturb` has returned.
fn check_sagas(
  nodes :: List<String>,
  orders :: List<(String, Option<Fun() -> ()>)>,
  disturb :: Fun() -> ()
) do
  let customers = Job.async(fn ->
    request(nodes, fn -> Workflow.start("tally", tally, []) end)
    orders
      .map(fn ((order, before_cancel)) ->
        Job.async(fn -> customer(nodes, order, before_cancel) end)
      end)
      .map(fn job -> Job.await(job).unwrap() end)
  end)
  disturb()
  let outcomes = orders.map(Tuple.first).zip(Job.await(customers).unwrap())
  let run = Workflow.handle("tally", tally)
  request(nodes, fn -> Workflow.signal(run, sales(), "") end)
  let bookings = result_of(nodes, run, 30000).unwrap()
  assert_eq(final_violations(nodes, 20), [])
  for (order, is_shipped) in outcomes do
    check_order(nodes, order, is_shipped)
    let count = bookings.count(fn token -> token.starts_with("<book ${order} ") end)
    if count > 1 or (count == 0 and executions("ship", order) > 0) do
      panic("the signal of ${order} was received ${count} times")
    end
  end
end

# Random faults.

fn node(removed :: String) do
  install_probes(removed, true)
  Node.start_from_env().unwrap()
  Timer.sleep(hour)
end

fn notes_of(key :: String, step :: String) = Sim.history(key)
  .filter(fn ((_, token)) -> token.starts_with("<${step} ") end)

fn is_late() = Timer.now_ms() > 4 * chaos_ms

# Calls `fault` with the first machine that reaches `event`, and waits until it has returned.
fn strike_at(event :: String, fault :: Fun(String) -> ()) do
  Sim.at(event, 1, 3 * chaos_ms, fn name ->
    Sim.note("strike", event)
    fault(name)
    Sim.note("repair", event)
  end)
  Sim.eventually("the repair", hour, fn ->
    Sim.history("repair") != [] or (Sim.history("strike") == [] and is_late())
  end)
end

# Pauses a node until another node repeats its step.
fn supersede_attempt(name :: String) do
  let count = notes_of("begun", "ship").length()
  Sim.pause(name)
  Sim.eventually("a step begins", hour, fn ->
    notes_of("begun", "ship").length() > count or is_late()
  end)
  Sim.resume(name)
end

# Takes all nodes down for longer than an `id:` lasts.
fn black_out(nodes :: List<String>) do
  for name in nodes do
    Sim.crash(name)
  end
  Entity.advance(25 * hour)
  for name in nodes do
    Sim.restart(name)
  end
  Sim.note("blackout", "over")
end

# `removed` names the safeguard that the nodes lack, or is "".
fn check_chaos(removed :: String, scenario :: String) do
  Sim.allow_panic("planted panic")
  Sim.allow_panic("the store keeps rejecting")
  Sim.allow_panic("planted rejection")
  let nodes = pick([["a", "b"], ["a", "b"], ["a", "b"], ["a", "b", "c"]])
  let env = %{
    "MESH_LEASE_MS" => "${lease_ms}",
    # The short timeouts of `Sim.chaos` last a second, which none of these faults exceeds.
    "MESH_NET_TICKTIME_MS" => pick(["${lease_ms}", "60000"]),
    "MESH_WORKFLOW_SLOTS" => pick(["1", "8", "8"])
  }
  for name in nodes do
    Sim.start(name, env, fn -> node(removed) end)
  end
  let delay = Random.int(0..chaos_ms)
  let orders = [
    (pick(["k0", "k1", "lost0", "lost1"]), None),
    pick([
      (pick(["k2", "denied"]), None),
      (pick(["regretted0", "regretted1"]), Some(fn -> Timer.sleep(delay) end))
    ])
  ]
  check_sagas(nodes, orders, fn ->
    let saboteur = Job.async(fn ->
      case scenario do
        "superseded attempt" -> strike_at("after step ship", supersede_attempt)
        "blackout after a call" -> strike_at("after commit Ledger.add", fn _ ->
          black_out(nodes)
        end)
        "blackout after a signal" -> strike_at("after commit tally.signal", fn _ ->
          black_out(nodes)
        end)
        _ -> ()
      end
    end)
    Timer.sleep(Random.int(1..lease_ms))
    # `Sim.chaos` needs a machine that is up.
    let is_blackout = scenario.starts_with("blackout")
    while is_blackout and Sim.history("strike") != [] and Sim.history("blackout") == [] do
      Timer.sleep(1)
    end
    Sim.chaos(chaos_ms)
    calm_down()
    if has_skew() do
      # A node whose clock was ahead has stored timers that are due minutes from now.
      for name in nodes do
        Sim.skew(name, hour)
      end
    end
    Job.await(saboteur).unwrap()
  end)
end

fn any_scenario() = pick([
  "",
  "",
  "",
  "",
  "superseded attempt",
  "blackout after a call",
  "blackout after a signal"
])

test("sagas survive random faults") do
  Sim.run(20, fn ->
    check_chaos("", any_scenario())
    let results = Sim.history("result").map(Tuple.second)
    Sim.sometimes("a run is cancelled", results.any(fn text -> text.ends_with("None") end))
    Sim.sometimes("a charge is refunded", notes_of("ended", "refund") != [])
    Sim.sometimes("a run resumes after a day", Sim.history("blackout") != [])
    for event in [
      "failover",
      "step that another node repeats",
      "superseded advance",
      "repeated call",
      "queue"
    ] do
      Sim.sometimes("there is a ${event}", has_seen(event))
    end
  end)
end

test("quick: sagas survive a few faults") do
  Sim.run(2, fn -> check_chaos("", any_scenario()) end)
end

# These tests must fail. A pinned seed would depend on the version of the runtime, so they aim a
# fault at the safeguard, and fail at one of the first seeds.

test("removed: the fence") do
  Sim.run(30, fn -> check_chaos("fence", "superseded attempt") end)
end

test("removed: the deduplication of calls") do
  Sim.run(30, fn -> check_chaos("deduplication", "blackout after a call") end)
end

test("removed: the retention of replies") do
  Sim.run(30, fn -> check_chaos("retention", "blackout after a signal") end)
end

# Commit boundaries.

fn start_single_node() do
  Sim.start("a", %{"MESH_LEASE_MS" => "${lease_ms}"}, fn ->
    install_probes("", false)
    Node.start_from_env().unwrap()
    Timer.sleep(hour)
  end)
end

actor operator() do
  Sim.eventually("a crash", hour, fn -> Sim.history("boundary") != [] end)
  Sim.crash("a")
  Entity.advance(25 * hour)
  Sim.restart("a")
end

# The seed is the number of the boundary. Up to that boundary, all seeds do the same. If the saga
# gets more commits, the tests need more seeds, and `Sim.sometimes` reports that.
fn check_boundary(order :: String, before_cancel :: Option<Fun() -> ()>) do
  choose_boundary()
  Sim.allow_panic("planted panic")
  spawn(operator)
  start_single_node()
  check_sagas(["a"], [(order, before_cancel)], fn -> () end)
  assert(executions("refund", order) > 0)
  Sim.sometimes("the seeds cover all boundaries", Sim.history("boundary") == [])
end

test("boundaries of a saga that fails") do
  Sim.run(70, fn -> check_boundary("lost1", None) end)
end

test("boundaries of a saga that is cancelled") do
  let is_wrapping = fn -> notes_of("begun", "wrap") != [] end
  Sim.run(76, fn ->
    check_boundary("lost1", Some(fn -> Sim.eventually("wrap", hour, is_wrapping) end))
  end)
end

# The cost of a step.

@step fn double(number :: Int) -> Int = 2 * number

@workflow fn doubling(steps :: Int) -> Int do
  Sim.note("body", Workflow.id())
  (0..steps).to_list().reduce(1, fn total, _ -> double(total) end)
end

fn run_doubling(id :: String, steps :: Int) -> Int do
  request(["a"], fn -> Workflow.await(Workflow.start(id, doubling, steps), 10000) end).unwrap()
end

fn commits_for(steps :: Int) -> Int do
  let before = commit_count()
  assert_eq(run_doubling("${steps}", steps), Int.pow(2, steps))
  commit_count() - before
end

test("quick: a step without limits costs one commit") do
  Sim.run(1, fn ->
    start_single_node()
    Entity.advance(0)
    commits_for(0)
    assert_eq([1, 2, 20].map(commits_for), [2, 3, 21])
  end)
end

# Stubs, copied values, long waits and traces.

test("quick: a stub reaches each machine, also after a restart, and lasts for one seed") do
  let factor = 3
  Test.stub(double, fn number -> factor * number end)
  Sim.run(2, fn ->
    assert_eq(double(1), 3)
    start_single_node()
    assert_eq(run_doubling("before", 2), 9)
    Test.stub(double, fn number ->
      if Sim.history("retry") == [] do
        Sim.note("retry", "")
        Workflow.retry("busy")
      end
      number + Node.self().length()
    end)
    Sim.restart("a")
    assert_eq(run_doubling("after", 1), 1 + "a@a:4370".length())
    # The replay after the retry makes no note.
    assert_eq(Sim.history("body").map(Tuple.second), ["before", "after"])
  end)
  assert_eq(double(1), 3)
end

test("quick: steps, runs and signals are copied, and a month passes") do
  let (steps, signal) = ([double], sales())
  Sim.run(1, fn ->
    start_single_node()
    assert_eq(request(["a"], fn -> steps.map(fn step -> step(4) end) end), [8])
    let run = request(["a"], fn -> Workflow.start("tally", tally, []) end)
    let result = fn -> request(["a"], fn -> Workflow.await(run, 0) end) end
    Entity.advance(month - 1000)
    request(["a"], fn -> Workflow.signal(run, signal, "x") end)
    Entity.advance(month - 1000)
    assert_eq(result(), Err(Timeout))
    Entity.advance(2000)
    assert_eq(result(), Ok(["<book x 1>"]))
    Entity.advance(7 * 24 * hour)
    assert_eq(result(), Err(NotFound))
  end)
end

test("quick: a stub with a pid fails on another machine") do
  Sim.run(1, fn ->
    let tester = Process.self()
    Test.stub(book, fn _ -> "${Process.alive(tester)}" end)
    assert_eq(book("x"), "true")
    Test.stub(wrap, fn _ -> Workflow.retry("busy") end)
    start_single_node()
    request(["a"], fn -> Workflow.start("packing", packing, "x") end)
    Entity.advance(100)
    let run = request(["a"], fn -> Workflow.start("tally", tally, []) end)
    request(["a"], fn -> Workflow.signal(run, sales(), "x") end)
    Entity.advance(0)
  end)
end
