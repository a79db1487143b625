# Cycles of calls, each shortly after a fault. The tests whose names start with "fails" must fail.

service Relay do
  call Pass(next :: List<Pid<Relay>>) :: Int do |state|
    case next do
      [] -> (state, 1)
      first :: rest -> (state, Relay.pass(first, rest))
    end
  end

  call Delegate(back :: Pid<Relay>) :: Int do |state|
    (state, Job.await(Job.async(fn -> Relay.pass(back, []) end)).unwrap())
  end

  call Begin(other :: Pid<Relay>) :: Int do |state|
    (state, Relay.delegate(other, self()))
  end

  cast Ping(other :: Pid<Relay>) do |state|
    Relay.pong(other, self())
    state
  end

  # The call back follows the reply, so it is not a deadlock.
  call Pong(back :: Pid<Relay>) :: Int do |state|
    Relay.later(self(), back)
    (state, 1)
  end

  cast Later(back :: Pid<Relay>) do |state|
    Relay.pass(back, [])
    state
  end
end

@sharded service User do
  fn init(name :: String) = name

  call Enter(room :: String) :: String do |name|
    (name, Room.add(room, name))
  end

  call Pay() :: String do |name|
    (name, Account.charge(name))
  end

  call Title() :: String do |name|
    (name, name)
  end
end

@sharded service Room do
  fn init(_name :: String) = 0

  call Add(user :: String) :: String do |count|
    (count + 1, User.title(user))
  end
end

@entity service Account do
  fn init(name :: String) = name

  call Charge() :: String do |name|
    (name, User.title(name))
  end
end

fn relay() -> Name<Relay> = Name.of("relay")

fn on_a(scenario :: Fun() -> ()) do
  Sim.run(fn ->
    for name in ["a", "b"] do
      Sim.start(name, Node.start_from_env)
    end
    Timer.sleep(500)
    Sim.on("b", fn -> Name.register(relay(), Relay.start()) end).unwrap()
    Sim.skew("b", 1)
    let _ = Sim.on("a", scenario)
    Timer.sleep(7000)
  end)
end

fn remote() = Name.whereis(relay()).unwrap()

test("fails with local services") do
  on_a(fn ->
    let first = Relay.start()
    Relay.pass(first, [Relay.start(), Relay.start(), first])
    ()
  end)
end

test("fails with a remote service and a job") do
  on_a(fn ->
    Relay.begin(Relay.start(), remote())
    ()
  end)
end

test("fails with keys") do
  on_a(fn ->
    User.enter("ann", "red")
    ()
  end)
end

test("fails with an entity") do
  on_a(fn ->
    User.pay("ann")
    ()
  end)
end

test("a reply in the network closes no cycle") do
  on_a(fn ->
    Sim.cut("b", "a")
    Relay.ping(Relay.start(), remote())
  end)
end
