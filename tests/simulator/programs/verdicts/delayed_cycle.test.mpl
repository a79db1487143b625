@sharded service Account do
  fn init(_name :: String) = 0
  call Deposit() :: Int do |balance|
    (balance + 1, balance + 1)
  end

  cast Pay(to :: String) do |balance|
    Timer.sleep(10)
    Account.deposit(to)
    balance
  end
end

test("fails although stalls delay the timeouts") do
  Sim.run(1, fn ->
    Sim.start("a", Node.start_from_env)
    Timer.sleep(3000)
    Sim.on("a", fn ->
      Account.pay("x", "y")
      Account.pay("y", "x")
    end).unwrap()
    Timer.sleep(1000)
    Sim.stall("a", 2000)
    Sim.stall("a", 3000)
    Timer.sleep(20000)
  end)
end
