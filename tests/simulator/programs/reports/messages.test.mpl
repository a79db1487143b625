service Till do
  fn init() = 0

  call Add(amount :: Int) :: Int do |sum|
    Timer.sleep(amount)
    (sum + amount, sum + amount)
  end
end

actor sleeper() do
  receive do
    "sleep" -> Timer.sleep(60000)
  end
end

fn news() -> Group<String> = Group.of("news")

fn name() -> Name<String> = Name.of("sleeper")

fn server() do
  Node.start_from_env().unwrap()
  let pid = spawn(sleeper)
  Name.register(name(), pid).unwrap()
  Group.join(news(), pid)
  Global.register("till", Till.start())
  Timer.sleep(60000)
end

actor client() do
  let pid = Name.whereis(name()).unwrap()
  Service.attempt(fn -> Till.add(Global.whereis("till"), 300, timeout: 100) end)
  send(pid, "sleep")
  send(pid, "unread")
  Timer.sleep(400)
  Sim.pause("a")
  send(pid, "in flight")
  Timer.sleep(100)
  Sim.restart("a")
  Timer.sleep(500)
  send(pid, "stale")
  Sim.reset("a", "b")
  send(Name.whereis(name()).unwrap(), "reset")
  Sim.partition(["a"])
  Timer.sleep(10)
  Group.publish(news(), "missed")
  Sim.stop("a")
  receive do
    "reply" -> ()
    after 50 -> Sim.note("result", "none")
  end
end

test("lost messages") do
  Sim.run(1, fn ->
    Sim.always("has a result", fn -> Sim.notes("result").size() == 0 end)
    Sim.always("unrelated", fn -> Sim.history("other") == [] end)
    Sim.start("a", server)
    Sim.start("b", fn ->
      Node.start_from_env().unwrap()
      Timer.sleep(300)
      spawn(client)
      Timer.sleep(60000)
    end)
    Sim.start("c", Node.start_from_env)
    Timer.sleep(100)
    Sim.stop("c")
    Timer.sleep(5000)
  end)
end
