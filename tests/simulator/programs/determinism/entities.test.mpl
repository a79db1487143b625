# Entities, durable timers, a lease and clustered work.
@entity service Account do
  fn init(_owner :: String) = 0

  cast Deposit(amount :: Int) do |cents|
    cents + amount
  end

  call Transfer(to :: String) :: Int do |cents|
    Account.deposit(to, 1, after: 500)
    (cents - 1, cents)
  end
end

@cluster(3) pub fn resize(photo :: String) do
  Timer.sleep(Random.int(100..3000))
  println("resized ${photo}")
end

fn join() do
  Node.start_from_env().unwrap()
  Timer.sleep(1000)
end

actor exporter() do
  let result = Lease.hold("export", fn token ->
    Sim.note("token", "${token}")
    Timer.sleep(3000)
  end)
  println("lease: ${result}")
  Timer.sleep(1000)
  exporter()
end

fn bank() do
  join()
  spawn(exporter)
  let owners = ["ann", "bob", "cy", "dee"]
  while true do
    let (payer, payee) = (Random.pick(owners).unwrap(), Random.pick(owners).unwrap())
    println("${payer}: ${Service.attempt(fn -> Account.transfer(payer, payee) end)}")
    let key = "photo-${Random.int(0..20)}"
    let decision = Continuity.submit_declared_work("resize", key, key)
    println("${key}: ${decision.map(fn each -> each.outcome end)}")
    Timer.sleep(Random.int(500..4000))
  end
end

test("three nodes share entities, a lease and work under chaos") do
  Sim.run(fn ->
    for name in ["a", "b", "c"] do
      Sim.start(name, bank)
    end
    Sim.chaos(15000)
    Sim.stop("a")
    Timer.sleep(5000)
  end)
end
