# Bug: A restarted producer counts from 1 again, so the consumer confirms and drops new events.
# Fault: A rolling deployment, which restarts the producer but keeps the consumer's state.
# Fix: Add a random incarnation number to the producer's ID.
# Symptom: "each confirmed event is applied" is violated
# Source: https://github.com/pathosDev/actor-ts/issues/726

import Harness

let fixed = false

# The consumer recognizes a repeated delivery by the last sequence number of its producer.
@sharded service Consumer do
  fn init(_topic :: String) -> Map<String, Int> = %{}

  call Deliver(producer :: String, number :: Int, event :: String) :: () do |last|
    if number > last.get_or(producer, 0) do
      Sim.note("applied", event)
      (last.put(producer, number), ())
    else
      (last, ())
    end
  end
end

fn deliver(producer :: String, number :: Int, event :: String) do
  case Service.attempt(fn -> Consumer.deliver("orders", producer, number, event) end) do
    Ok(_) -> Sim.note("confirmed", event)
    Err(_) ->
      Timer.sleep(200)
      deliver(producer, number, event)
  end
end

fn produce(producer :: String, number :: Int) do
  Timer.sleep(Random.int(100..600))
  deliver(producer, number, "order ${Random.int(0..1000000000)}")
  produce(producer, number + 1)
end

fn run() do
  Node.start_from_env().unwrap()
  let producer = if fixed do
    "${Node.self()}/${Random.int(0..1000000000)}"
  else
    Node.self()
  end
  spawn(produce, producer, 1)
end

fn last_event_is_applied() -> Bool do
  let applied = Harness.texts("applied")
  Sim.notes("confirmed").values().all(fn event -> applied.contains(event) end)
end

test("a rolling deployment loses no confirmed event") do
  Sim.run(fn ->
    Harness.start(run)
    Timer.sleep(3000)
    Sim.always("each confirmed event is applied", last_event_is_applied)
    Sim.rolling_deploy(Harness.machines(), run)
    let count = Sim.history("confirmed").length()
    Sim.eventually("more events", 60000, fn -> Sim.history("confirmed").length() > count + 10 end)
  end)
end
