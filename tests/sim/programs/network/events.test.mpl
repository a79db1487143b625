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

fn idle() = Timer.sleep(3600000)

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
      for key in ["ann", "bob", "cy", "di"] do
        Account.deposit(key, 7)
      end
    end)
    Timer.sleep(3000)
    Sim.crash("b")
    Timer.sleep(100)
  end)
end

test("faults") do
  Sim.run(1, fn ->
    for name in ["a", "b", "c"] do
      Sim.start(name, fn ->
        while true do
          Timer.sleep(1700)
          Sim.note("tick", name)
        end
      end)
    end
    Sim.chaos(20000)
    assert(false)
  end)
end
