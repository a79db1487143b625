service Till do
  fn init() = 0

  call Add(amount :: Int) :: Int do |sum|
    (sum + amount, sum + amount)
  end
end

@entity service Account do
  fn init(_owner :: String) = 0

  call Deposit(amount :: Int) :: Int do |sum|
    (sum + amount, sum + amount)
  end
end

pub fn double(n :: Int) -> Int = 2 * n

test("messages") do
  Sim.run(1, fn ->
    Sim.start("a", fn ->
      Node.start_from_env().unwrap()
      let till = Till.start()
      Till.add(till, 1)
      Global.register("till", till)
      Account.deposit("ann", 5)
    end)
    Sim.start("b", fn ->
      Node.start_from_env().unwrap()
      Timer.sleep(500)
      Till.add(Global.whereis("till"), 2)
      Node.call("a@a:4370", double, 4).unwrap()
      send(Global.whereis("till"), (:hello, Process.self()))
      Account.deposit("ann", 7)
    end)
    Timer.sleep(1500)
    Sim.crash("b")
    Timer.sleep(100)
  end)
end
