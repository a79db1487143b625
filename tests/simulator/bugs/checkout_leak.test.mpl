# Bug: A pool lends a worker to a client whose checkout has timed out, and never gets it back.
# Fault: A stall or a pause that delays a checkout beyond its timeout.
# Fix: Cancel the checkout after a timeout.
# Symptom: each pool gets all its workers back
# Source: https://github.com/devinus/poolboy/issues/64

import Harness

let fixed = false

type Event do
  Exited(Pid)
end

struct Loan do
  id :: Int
  client :: Pid
  monitor :: Int
end

# Each node has a pool of three workers. A monitor reclaims the workers of a client that exits.
service Workers do
  fn init() -> List<Loan> = []

  call Checkout(id :: Int, client :: Pid) :: Bool do |loans|
    if loans.length() < 3 do
      let monitor = Process.monitor(client, Exited(client))
      (loans.append(Loan { id, client, monitor }), true)
    else
      (loans, false)
    end
  end

  cast Checkin(id :: Int) do |loans|
    for loan in loans when loan.id == id do
      Process.demonitor(loan.monitor)
    end
    let remaining = loans.filter(fn loan -> loan.id != id end)
    if remaining.length() == 0 do
      Sim.note("idle", Node.self())
    end
    remaining
  end

  receive do |loans|
    Exited(client) -> loans.filter(fn loan -> loan.client != client end)
  end
end

fn client(pool) do
  Timer.sleep(Random.int(0..400))
  let id = Random.int(0..1000000000)
  let me = Process.self()
  case Service.attempt(fn -> Workers.checkout(pool, id, me, timeout: 500) end) do
    Ok(true) ->
      Timer.sleep(Random.int(10..50))
      Workers.checkin(pool, id)
    Ok(false) -> ()
    Err(_) -> if fixed do
      Workers.checkin(pool, id)
    end
  end
  client(pool)
end

fn run() do
  Node.start_from_env().unwrap()
  let pool = Workers.start()
  for _ in 0..2 do
    spawn(client, pool)
  end
end

test("a pool loses no worker") do
  Sim.run(fn ->
    Harness.start(run)
    Timer.sleep(3000)
    Sim.chaos(20000)
    let count = Sim.history("idle").length()
    Sim.eventually("each pool gets all its workers back", 60000, fn ->
      Harness.texts("idle").drop(count).uniq().length() == 3
    end)
  end)
end
