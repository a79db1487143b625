# Bug: a webhook endpoint removes duplicate events, but applies the others in order of arrival. The
# billing provider retries each event on its own. A late "incomplete" event therefore overwrites
# the "active" status of a subscription, and a paying customer loses access.
#
# Fault: the first event of a subscription fails or is delayed until the second has been applied,
# for example because a machine is down or paused, or the request is lost.
#
# Fix: store the provider's version of the subscription, and ignore events with an older version.
#
# Symptom: a paid subscription is not active

import Harness

let fixed = false

struct Event do
  id :: String
  customer :: Int
  version :: Int
  status :: String
end deriving(Json)

struct Plan do
  version :: Int
  status :: String
end

@entity service Subscription do
  fn init(_customer :: Int) = Plan {
    version: 0,
    status: "none"
  }

  call Apply(version :: Int, status :: String) :: Bool do |plan|
    if fixed and version <= plan.version do
      (plan, false)
    else
      (
        Plan {
          version: version,
          status: status
        },
        true
      )
    end
  end

  call Status() :: String do |plan|
    (plan, plan.status)
  end
end

fn webhook(request) do
  let event = Event.from_json(Request.body(request)).unwrap()
  let result = Service.attempt(fn ->
    Subscription.apply(event.customer, event.version, event.status, id: event.id)
  end)
  case result do
    Ok(_) -> HTTP.response(200, "")
    Err(error) -> HTTP.response(503, "${error}")
  end
end

fn serve() do
  Node.start_from_env().unwrap()
  HTTP.router()
    |> HTTP.on_post("/webhooks", webhook)
    |> HTTP.serve(8080)
end

# The provider delivers each event at least once, with exponential backoff.
fn deliver(event :: Event, delay :: Int) do
  let result = Http.build(:post, "http://${Harness.any_machine()}:8080/webhooks")
    |> Http.body(Json.encode(event))
    |> Http.timeout(5000)
    |> Http.send()
  case result do
    Ok(response) when response.status == 200 -> Sim.note("delivered", event.id)
    _ ->
      Timer.sleep(delay)
      deliver(event, Math.min(delay * 2, 8000))
  end
end

fn emit(customer :: Int, version :: Int, status :: String) do
  let id = "event-${customer}-${version}"
  Job.async(fn -> deliver(Event { id, customer, version, status }, 1000) end)
end

# The provider creates a subscription, and activates it when the first payment has succeeded.
actor checkout(customer :: Int) do
  let created = emit(customer, 1, "incomplete")
  Timer.sleep(Random.int(500..3000))
  let paid = emit(customer, 2, "active")
  Job.await_timeout(created, 600000).unwrap()
  Job.await_timeout(paid, 600000).unwrap()
end

fn subscribe(customer :: Int) do
  Sim.on("billing.example", fn ->
    spawn(checkout, customer)
    ()
  end).unwrap()
end

test("a customer who has paid has an active subscription") do
  Sim.run(fn ->
    Sim.external("billing.example", fn -> Timer.sleep(86400000) end)
    Harness.start(serve)
    Harness.retry(fn -> Subscription.status(0) end)
    Timer.sleep(4000)
    let count = Harness.during_chaos(15000, subscribe)
    Sim.eventually("all events are delivered", 180000, fn ->
      Sim.history("delivered").length() == 2 * count
    end)
    for customer in 1..(count + 1) do
      let status = Harness.retry(fn -> Subscription.status(customer) end)
      if status != "active" do
        panic("a paid subscription is not active: customer ${customer} is ${status}")
      end
    end
  end)
end
