# The groups, subscriptions and sockets of a key.

from Machines import await_notes, duration, host, notes, observer, on_web, outcome, replace, start

type Event do
  Step(Int, Int)
  Came(Pid<Event>)
  Went(Pid<Event>)
  Up(String)
  Down(String)
  Lost(String)
  Heard(Frame)
end

fn players() -> Group<Event> = Group.of("players")

fn users() -> Group<Event> = Group.of("users")

# Each sender numbers its steps, and a player records the last one that followed without a gap.
fn step(last :: Map<Int, Int>, sender :: Int, n :: Int) do
  assert_eq((sender, n), (sender, last.find(sender).unwrap_or(0) + 1))
  last.put(sender, n)
end

@sharded(role: "host") service Player do
  fn init(_id :: Int) -> Map<Int, Int> do
    Group.join(players(), self())
    %{}
  end

  call Me() :: Pid<Event> do |last|
    (last, self())
  end

  call Host() :: String do |last|
    (last, Node.self())
  end

  call Read() :: Map<Int, Int> do |last|
    (last, last)
  end

  cast Take(sender :: Int, n :: Int) do |last|
    step(last, sender, n)
  end

  cast Sleep(ms :: Int) do |last|
    Timer.sleep(ms)
    last
  end

  receive do |last|
    Step(sender, n) -> step(last, sender, n)
    _ -> last
  end
end

@sharded(role: "host") service Presence do
  fn init(_id :: Int) -> List<String> = []

  # Returns the events since the last call.
  call Take() :: List<String> do |log|
    ([], log)
  end

  cast Follow(group :: String) do |log|
    Group.subscribe(Group.of(group), Came, Went)
    log
  end

  cast Unfollow() do |log|
    Group.unsubscribe(users())
    log
  end

  cast FollowNodes() do |log|
    Node.subscribe(Up, Down)
    log
  end

  cast FollowNode(name :: String) do |log|
    Node.monitor("${name}@${name}:4370", Lost(name))
    log
  end

  cast Sleep(ms :: Int) do |log|
    Timer.sleep(ms)
    log
  end

  cast Connect() do |log|
    Ws.connect("ws://feed:8080/", Heard).unwrap()
    log
  end

  call Me() :: Pid<Event> do |log|
    (log, self())
  end

  receive do |log|
    Came(_) -> log.append("came")
    Went(_) -> log.append("went")
    Up(name) -> log.append("up ${name.split("@").head()}")
    Down(name) -> log.append("down ${name.split("@").head()}")
    Lost(name) -> log.append("lost ${name}")
    Heard(Close(reason)) ->
      Sim.note("closed", reason)
      log.append("closed ${reason}")
    Heard(frame) -> log.append("${frame}")
    Step(_, _) -> log
  end
end

actor user() do
  Group.join(users(), self())
  receive do
    _ -> ()
  end
end

actor subscriber() do
  Group.subscribe(players(), Came, Went)
  while true do
    receive do
      Came(_) -> Sim.note("event", "came")
      _ -> Sim.note("event", "went")
    end
  end
end

fn ids() = (0..4).to_list()

fn take(id :: Int) = on_web(fn -> Presence.take(id) end)

fn is_over() = notes("over") != []

fn pump(sender :: Int, pids :: List<Pid<Event>>, n :: Int) -> Int do
  Group.publish(players(), Step(sender, n + 1))
  for id in ids() do
    Player.take(id, sender, n + 2)
  end
  Group.publish(players(), Step(sender, n + 3))
  for pid in pids do
    send(pid, Step(sender, n + 4))
  end
  assert_eq(Group.members(players()).map(String.from).sort(), pids.map(String.from).sort())
  if is_over() do
    for id in ids() do
      assert_eq(Player.read(id).get(sender), n + 4)
    end
    n + 4
  else
    Timer.sleep(5)
    pump(sender, pids, n + 4)
  end
end

fn start_pump(name :: String, sender :: Int) = Job.async(fn ->
  Sim.on(name, fn -> pump(sender, ids().map(Player.me), 0) end).unwrap()
end)

test("publications, casts and messages reach a moving key once and in order") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      ids().map(Player.me)
      spawn(subscriber)
      Timer.sleep(10)
    end)
    let first = start_pump("web", 0)
    host("b")
    Sim.eventually("b joins", 5000, fn -> Sim.on("b", fn -> Node.list().length() end) == Ok(2) end)
    let second = start_pump("b", 1)
    on_web(fn -> Player.sleep(1, 100) end)
    Timer.sleep(50)
    Sim.stop("a")
    Timer.sleep(300)
    Sim.note("over", "")
    assert(outcome(first) > 8 and outcome(second) > 8)
    assert_eq(notes("event"), ["came", "came", "came", "came"])
  end)
end

test("a key that has moved is listed only by its new node, and leaves its groups when it stops") do
  Sim.run(fn ->
    start(["a"])
    let pids = on_web(fn -> (0..8).to_list().map(Player.me) end)
    on_web(fn ->
      spawn(subscriber)
      Timer.sleep(10)
    end)
    host("b")
    Timer.sleep(1000)
    for name in ["a", "b"] do
      let owners = Sim.on(name, fn -> Group.local(players()).map(Node.of).uniq() end)
      assert_eq(owners, Ok(["${name}@${name}:4370"]))
    end
    assert_eq(notes("event").frequencies(), %{"came" => 8})
    on_web(fn -> pids.map(Service.stop) end)
    Timer.sleep(100)
    assert_eq(notes("event").frequencies(), %{"came" => 8, "went" => 8})
  end)
end

test("a key that loses after a partition fires its monitors, and leaves its groups") do
  Sim.run(fn ->
    for name in ["a", "b", "c"] do
      Sim.start(
        name,
        %{"MESH_NODE_ROLES" => "host", "MESH_NET_TICKTIME_MS" => "1000"},
        Node.start_from_env
      )
    end
    Timer.sleep(1000)
    Sim.partition(["c"])
    Timer.sleep(4000)
    let winner = Sim.on("a", fn -> Player.me(1) end)
    Sim.on("c", fn ->
      spawn(observer, Player.me(1))
      Timer.sleep(10)
    end).unwrap()
    Sim.heal()
    Timer.sleep(3000)
    # The two processes meet on the owner. A loser that has moved there has lost its mailbox.
    let is_local = Sim.on("c", fn -> Player.host(1) == Node.self() end).unwrap()
    await_notes("down", [
      if is_local do
        "conflict"
      else
        "noconnection"
      end
    ])
    assert_eq(Sim.on("c", fn -> Group.members(players()) end), winner.map(fn pid -> [pid] end))
  end)
end

test("a group subscription moves with its key, and reports only real changes") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Presence.follow(1, "users")
      Presence.follow(2, "users")
      spawn(user)
      Timer.sleep(10)
    end)
    Sim.on("a", fn ->
      spawn(user)
      spawn(user)
      Timer.sleep(10)
    end).unwrap()
    Timer.sleep(100)
    on_web(fn -> Presence.unfollow(2) end)
    assert_eq([take(1), take(2)].uniq(), [["came", "came", "came"]])
    replace("a", "b")
    Timer.sleep(100)
    assert_eq(take(1), ["went", "went"])
    on_web(fn ->
      spawn(user)
      Timer.sleep(100)
    end)
    assert_eq((take(1), take(2)), (["came"], []))
  end)
end

test("a subscription reports the changes that happen while its key moves") do
  Sim.run(fn ->
    start(["a", "b"])
    let events = Job.async(fn ->
      on_web(fn ->
        let leaving = (0..30).to_list().map(fn _ -> spawn(user) end)
        for id in 0..6 do
          Presence.follow(id, "users")
        end
        Timer.sleep(90)
        for pid in leaving do
          send(pid, Step(0, 0))
          spawn(user)
          Timer.sleep(2)
        end
        Timer.sleep(200)
        (0..6).to_list().map(fn id -> Presence.take(id).frequencies() end).uniq()
      end)
    end)
    Timer.sleep(100)
    Sim.stop("a")
    assert_eq(outcome(events), [%{"came" => 60, "went" => 30}])
  end)
end

test("Node.subscribe and Node.monitor move with their key, and report only real changes") do
  Sim.run(fn ->
    Sim.start("other", Node.start_from_env)
    start(["a"])
    on_web(fn ->
      Presence.follow_nodes(1)
      Presence.follow_node(2, "other")
      Presence.follow_node(3, "a")
    end)
    Timer.sleep(100)
    assert_eq(take(1).sort(), ["up other", "up web"])
    replace("a", "b")
    Timer.sleep(100)
    assert_eq([1, 2, 3].map(take), [["up b", "down a"], [], ["lost a"]])
    Sim.stop("other")
    Timer.sleep(100)
    assert_eq([1, 2, 3].map(take), [["down other"], ["lost other"], []])
  end)
end

actor feeder(socket :: Pid<Frame>) do
  Timer.sleep(200)
  send(socket, Text("one"))
  send(socket, Text("two"))
  receive do
    frame -> Sim.note("feed", "${frame}")
  end
end

fn serve(start_owner) do
  HTTP.router()
    |> HTTP.on_get("/", fn request -> Ws.upgrade(request, fn frame -> frame end, start_owner) end)
    |> HTTP.serve(8080)
end

test("a key that moves gets the frames that its socket has read, and then Close") do
  Sim.run(fn ->
    Sim.external("feed", fn -> serve(feeder) end)
    start(["a"])
    on_web(fn ->
      Presence.connect(1)
      Presence.sleep(1, 1000)
    end)
    replace("a", "b")
    assert_eq(take(1), ["Text(one)", "Text(two)", "closed moved"])
    assert_eq(notes("feed").length(), 1)
  end)
end

test("a key on the last host gets Close from its socket when the host stops") do
  Sim.run(fn ->
    Sim.external("feed", fn -> serve(feeder) end)
    start(["a"])
    on_web(fn -> Presence.connect(1) end)
    Timer.sleep(100)
    assert(duration(fn -> Sim.stop("a") end) < 1000)
    assert_eq(notes("closed"), ["1001"])
  end)
end

@sharded service Owner do
  fn init(_id :: Int) = 0

  call Me() :: Pid<Frame> do |count|
    (count, self())
  end

  receive do |count|
    _ -> count + 1
  end
end

actor visitor() do
  Ws.connect("ws://a:8080/", fn frame -> frame end).unwrap()
  receive do
    _ -> ()
  end
end

test("a key cannot own the socket of a server") do
  Sim.run(fn ->
    Sim.allow_panic("is a key, which cannot own the socket of a server")
    Sim.start("a", fn ->
      Node.start_from_env().unwrap()
      serve(fn _socket -> Owner.me(1) end)
    end)
    Timer.sleep(500)
    let visit = spawn(visitor)
    Sim.eventually("the socket closes", 1000, fn -> not Process.alive(visit) end)
  end)
end
