# A node with workflows that call an HTTP provider, controlled through stdin.
#
# A command has the form `TAG VERB ARGUMENT…`. Each command runs in its own process, which prints
# `TAG RESULT` when it has finished.

@python("probes.die", :here) fn die()
@python("probes.report", :here) fn report(name :: String) -> String

# Only a step can call this function.
fn post(action :: String, subject :: String) -> String ! String do
  let request = Http.build(:post, "${Env.get("PROVIDER", "")}/${action}/${subject}")
    |> Http.header("Idempotency-Key", Workflow.idempotency_key())
    |> Http.header("Client", Env.get("CLIENT", ""))
    |> Http.timeout(600000)
  case Http.send(request) do
    Ok(response) when response.status == 200 -> Ok(response.body)
    Ok(response) when response.status == 422 -> Err(response.body)
    Ok(response) -> Workflow.retry("status ${response.status}")
    Err(reason) -> Workflow.retry(reason)
  end
end

# The saga.

@step fn charge(order :: String) -> String ! String = post("charge", order)

@step fn refund(order :: String) -> String ! String = post("refund", order)

@step fn ship(order :: String) -> String ! String = post("ship", order)

# The newer builds add this step.

@entity service Order do
  fn init(_key :: String) -> List<String> = []

  # A repeated call would add a second parcel.
  call Shipped(parcel :: String) :: Int do |parcels|
    (parcels ++ [parcel], parcels.length() + 1)
  end

  call Parcels() :: List<String> do |parcels|
    (parcels, parcels)
  end
end

fn approval() -> Signal<Bool> = Signal.of("approval")

@workflow fn checkout(order :: String) -> String ! String do
  charge(order)?
  Workflow.on_failure(fn -> refund(order) end)
  # The newer builds call it here.
  if Workflow.receive(approval(), 86400000) != Some(true) do
    return Err("not approved")
  end
  let parcel = ship(order)?
  Ok("${Order.shipped(order, parcel)} parcel")
end

# Jobs. The kind selects the step.

@step fn plain(id :: String) -> String ! String = post("plain", id)

@step(concurrency: 4) fn limited(id :: String) -> String ! String = post("limited", id)

@step(rate: 10) fn metered(id :: String) -> String ! String = post("metered", id)

@step fn poison(id :: String) -> String ! String do
  let reply = post("poison", id)
  die()
  reply
end

@step fn stall(id :: String) -> String ! String do
  Timer.sleep(590000)
  Ok(id)
end

@step(concurrency: 1) fn stall_alone(id :: String) -> String ! String = stall(id)

@step(concurrency: 2, per: _tenant)
fn extract(_tenant :: String, id :: String) -> String ! String = post("tenant", id)

@step(concurrency: 10000) fn wide(id :: String) -> String ! String do
  if id.starts_with("hold") do
    stall(id)
  else
    Ok(id)
  end
end

@step fn nap() = Timer.sleep(2000)

@workflow fn job(kind :: String, id :: String) -> String ! String do
  case kind do
    "plain" -> plain(id)
    "twice" -> Ok("${plain(id)?} ${plain("${id}-again")?}")
    "limited" -> limited(id)
    "metered" -> metered(id)
    "tenant" -> extract(id.split("-")[0], id)
    "wide" -> wide(id)
    "nap" -> Ok("${nap()}")
    "poison" -> poison(id)
    "stall" -> stall(id)
    "stall-alone" -> stall_alone(id)
    "sleep" -> Ok("${Workflow.sleep(86400000)}")
    "receive" -> Ok("${Workflow.receive(approval(), 86400000)}")
    _ -> panic("unknown kind ${kind}")
  end
end

@workflow fn watcher(id :: String) = "${Workflow.await(Workflow.handle(id, job), 86400000)}"

# A long run. It waits for an approval before its first step, and after its last.

@step fn increment(n :: Int) = n + 1

fn tick() -> Signal<Int> = Signal.of("tick")

fn finish() -> Signal<Bool> = Signal.of("finish")

@workflow fn marathon(pause :: String, steps :: Int) -> Int do
  let _ = Workflow.receive(approval(), 86400000)
  let total = (0..steps).to_list().reduce(0, fn total, n ->
    if pause == "sleep" do
      Workflow.sleep(1)
    else if pause != "none" && Workflow.receive(tick(), 86400000) != Some(n) do
      panic("the signal ${n} is missing")
    end
    increment(total)
  end)
  let _ = Workflow.receive(finish(), 86400000)
  total
end

# Commands.

# An eviction of this node fails its open requests. The body must be idempotent.
fn retried<T>(body :: Fun() -> T) -> T do
  case Service.attempt(body) do
    Ok(value) -> value
    Err(Timeout) -> retried(body)
    Err(NoProcess) -> retried(body)
    Err(error) -> panic("${error}")
  end
end

# Runs `body` for all ids at once, and returns its results as JSON.
fn gather(ids :: List<String>, body :: Fun(String) -> String) -> String do
  ids
    .map(fn id -> Job.async(fn -> retried(fn -> body(id) end) end) end)
    .map(fn task -> Job.await(task).unwrap() end)
    |> Json.encode()
end

fn done(_) = "done"

fn int(text :: String) = text.to_int().unwrap()

fn order(id :: String) = Workflow.handle(id, checkout)

fn decide(id :: String, verdict :: String) do
  if verdict == "cancel" do
    Workflow.cancel(order(id))
  else
    Workflow.signal(order(id), approval(), verdict == "approve", id: "verdict")
  end
end

fn start_job(kind :: String, id :: String) = done(Workflow.start(id, job, kind, id))

fn wait_for(run :: Run<Int>, operation :: String, poll_ms :: Int) do
  let status = Workflow.status(run).unwrap()
  if status.state != Waiting || status.operation != operation do
    Timer.sleep(poll_ms)
    wait_for(run, operation, poll_ms)
  end
end

# With the pause "buffered", all signals precede the first step. With "receive", each finds the run
# waiting.
fn run_marathon(id :: String, pause :: String, steps :: Int) do
  let run = Workflow.start(id, marathon, pause, steps)
  if pause == "buffered" do
    for n in 0..steps do
      Workflow.signal(run, tick(), n)
    end
  end
  Workflow.signal(run, approval(), true)
  if pause == "receive" do
    for n in 0..steps do
      wait_for(run, "receive tick", 1)
      Workflow.signal(run, tick(), n)
    end
  end
  wait_for(run, "receive finish", 50)
end

fn finish_marathon(run :: Run<Int>) do
  Workflow.signal(run, finish(), true)
  "${Workflow.await(run, 600000)}"
end

fn run(words :: List<String>) -> String do
  case words do
    ["report", name] -> report(name)
    "checkout" :: ids -> gather(ids, fn id -> done(Workflow.start(id, checkout, id)) end)
    "decide" :: verdict :: ids -> gather(ids, fn id -> done(decide(id, verdict)) end)
    "await-orders" :: ids -> gather(ids, fn id -> "${Workflow.await(order(id), 600000)}" end)
    "parcels" :: ids -> gather(ids, fn id -> Order.parcels(id).join(" ") end)
    "start" :: kind :: ids -> gather(ids, fn id -> start_job(kind, id) end)
    "start-in-order" :: kind :: ids -> done(
      ids.map(fn id -> retried(fn -> start_job(kind, id) end) end)
    )
    "approve" :: ids -> gather(ids, fn id ->
      done(Workflow.signal(Workflow.handle(id, job), approval(), true, id: "approval"))
    end)
    "await" :: ids -> gather(ids, fn id ->
      "${Workflow.await(Workflow.handle(id, job), 600000)}"
    end)
    "watch" :: ids -> gather(ids, fn id ->
      Workflow.await(Workflow.start(id, watcher, id), 600000).unwrap()
    end)
    ["marathon", id, pause, steps] -> done(run_marathon(id, pause, int(steps)))
    ["finish", id] -> finish_marathon(Workflow.handle(id, marathon))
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
  let name = Env.get("NODE", "")
  if Node.start(name, "a cookie for tests") != 0 do
    panic("cannot start ${name}")
  end
  for line in IO.lines() do
    spawn(command, line)
  end
end
