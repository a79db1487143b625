# The effects that a key holds until its handler returns or waits, and that a panic undoes.

from Machines import begin, host, host_settings, on_web, outcome, replace, start

service Inbox do
  fn init() -> List<Int> = []

  cast Put(n :: Int) do |items|
    items.append(n)
  end

  call Take() :: List<Int> do |items|
    ([], items)
  end

  call TakeLater() :: List<Int> do |items, reply|
    send(reply, items)
    []
  end

  # This handler is short enough to run on the stack of its caller.
  call Forward(to :: Pid<Int>, n :: Int) :: () do |items|
    pass_on(to, n)
    (items, ())
  end

  call Join() :: Pid<Int> do |items|
    Group.join(news(), self())
    (items, self())
  end

  receive do |items|
    n -> items.append(n)
  end
end

fn news() -> Group<Int> = Group.of("news")

fn pass_on(to :: Pid<Int>, n :: Int) = send(to, n)

fn finish(fails :: Bool) = if fails do
  panic("broken handler")
end

fn new_inbox() = Inbox.start()

fn taken(inbox) do
  Timer.sleep(300)
  Inbox.take(inbox)
end

@sharded(role: "host") service Box do
  fn init(id :: Int) -> List<Int> do
    if id < 0 do
      Box.put(0, id)
      finish(id == -2)
    end
    []
  end

  cast Put(n :: Int) do |items|
    items.append(n)
  end

  call Take() :: List<Int> do |items|
    ([], items)
  end

  call Me() :: Pid<Int> do |items|
    (items, self())
  end

  call Run(action :: Fun() -> (), fails :: Bool) :: () do |items|
    action()
    (items, finish(fails))
  end

  cast Start(action :: Fun() -> (), fails :: Bool) do |items|
    action()
    finish(fails)
    items
  end

  call Answer(fails :: Bool) :: Int do |items, reply|
    send(reply, 7)
    finish(fails)
    items
  end

  # Set the named timer to each positive number in turn, and cancel it for each 0.
  call Name(steps :: List<Int>, fails :: Bool) :: () do |items|
    for n in steps do
      if n == 0 do
        Service.cancel("named")
      else
        Box.put(Service.key(), n, after: 100, timer: "named")
      end
    end
    (items, finish(fails))
  end

  cast Quit() do |items|
    Box.put(2, 1)
    Service.delete()
    items
  end

  call Subscribe(is_member :: Bool, fails :: Bool) :: Int do |items|
    if is_member do
      Group.join(news(), self())
    else
      Group.leave(news(), self())
    end
    finish(fails)
    (items, Group.local(news()).length())
  end

  receive do |items|
    n when n >= 1000 ->
      Box.put(0, n)
      finish(n == 1000)
      items
    n -> items.append(n)
  end
end

fn commit(action :: Fun() -> ()) = Box.run(1, action, false)

fn abort(action :: Fun() -> ()) do
  assert_eq(Service.attempt(fn -> Box.run(1, action, true) end), Err(Crashed("broken handler")))
end

fn taken_from(key :: Int) do
  Timer.sleep(300)
  Box.take(key)
end

# Assert that `action` has the effects `expected` if its handler returns, and none if it panics.
fn check(action :: Fun() -> (), result :: Fun() -> List<Int>, expected :: List<Int>) do
  abort(action)
  assert_eq(result(), [])
  commit(action)
  assert_eq(result(), expected)
end

fn check_each_effect() do
  let inbox = new_inbox()
  let pid = Inbox.join(inbox)
  let to_inbox = fn ->
    Inbox.put(inbox, 1)
    send(pid, 2)
    Group.publish(news(), 3)
    [4].map(fn n -> pass_on(pid, n) end)
    let put = Inbox.put
    put(inbox, 5)
    Timer.send_after(pid, 50, 6)
    Timer.start(pid, 100, 7)
    ()
  end
  check(to_inbox, fn -> taken(inbox) end, [1, 2, 3, 4, 5, 6, 7])
  for key in 1..8 do
    let pid = Box.me(key)
    let to_key = fn ->
      Box.put(key, 1)
      send(pid, 2)
      Box.put(key, 3, id: "third")
      Box.put(key, 4, after: 50)
      Timer.send_after(pid, 100, 5)
    end
    check(to_key, fn -> taken_from(key) end, [1, 2, 3, 4, 5])
  end
  assert_eq(Service.attempt(fn -> Box.answer(1, true) end), Err(Crashed("broken handler")))
  let answer = fn fails -> Service.attempt(fn -> Box.answer(1, fails, id: "answer") end) end
  assert_eq((answer(true), answer(false)), (Err(Crashed("broken handler")), Ok(7)))
end

fn simulate(body) = Sim.run(fn ->
  Sim.allow_panic("broken handler")
  body()
  ()
end)

test("a panic undoes the casts, sends, later replies, timers and publications of its handler") do
  simulate(check_each_effect)
end

test("a panic undoes the effects for other nodes") do
  simulate(fn ->
    start(["a", "b"])
    on_web(check_each_effect)
  end)
end

test("a panic in init, a cast or a receive arm undoes its effects") do
  simulate(fn ->
    let refusal = Refused("`init` has panicked: broken handler")
    assert_eq(Service.attempt(fn -> Box.take(-2) end), Err(refusal))
    Box.take(-1)
    Box.start(1, fn -> Box.put(0, 1) end, true)
    Box.start(1, fn -> Box.put(0, 2) end, false)
    let pid = Box.me(1)
    send(pid, 1000)
    send(pid, 1001)
    assert_eq(taken_from(0), [-1, 2, 1001])
  end)
end

test("a panic restores the timers that its handler has cancelled or replaced") do
  simulate(fn ->
    let timer = Timer.start(Box.me(2), 100, 1)
    Box.name(1, [2], false)
    abort(fn ->
      assert(Timer.cancel(timer))
      assert(not Timer.cancel(timer))
    end)
    assert(Service.attempt(fn -> Box.name(1, [0, 3], true) end).is_err())
    assert_eq((taken_from(2), Box.take(1)), ([1], [2]))
  end)
end

test("a handler can cancel the timers that it holds") do
  simulate(fn ->
    let pid = Box.me(1)
    commit(fn ->
      let timer = Timer.send_every(pid, 10, 1)
      Timer.send_after(pid, 10, 2)
      assert_eq([timer, timer, 0].map(Timer.cancel), [true, false, false])
    end)
    Box.name(1, [3, 0], false)
    Box.name(2, [0, 4], false)
    assert_eq((taken_from(1), Box.take(2)), ([2], [4]))
  end)
end

test("a panic undoes joins, leaves and exit signals, and a handler sees its own membership") do
  simulate(fn ->
    let members = fn -> Group.members(news()).length() end
    assert(Service.attempt(fn -> Box.subscribe(1, true, true) end).is_err())
    assert_eq((members(), Box.subscribe(1, true, false)), (0, 1))
    assert(Service.attempt(fn -> Box.subscribe(1, false, true) end).is_err())
    assert_eq((members(), Box.subscribe(1, false, false), members()), (1, 0, 0))
    let inbox = new_inbox()
    abort(fn -> assert_eq(Process.exit(inbox, "shutdown"), 0) end)
    assert_eq(taken(inbox), [])
    commit(fn -> assert_eq(Process.exit(inbox, "shutdown"), 0) end)
    assert_eq(Service.attempt(fn -> taken(inbox) end), Err(NoProcess))
  end)
end

fn around(inbox, operation :: Fun() -> ()) do
  abort(fn ->
    Inbox.put(inbox, 1)
    operation()
    Inbox.put(inbox, 2)
  end)
  taken(inbox)
end

fn ignore(_value) = ()

test("a spawn and each operation that can wait release the earlier effects") do
  simulate(fn ->
    let inbox = new_inbox()
    let other = new_inbox()
    let pid = Inbox.join(other)
    Box.take(2)
    let operations = %{
      "call" => fn -> ignore(Inbox.join(other)) end,
      "inline call" => fn -> Inbox.forward(other, pid, 0) end,
      "deferred call" => fn -> ignore(Inbox.take_later(other)) end,
      "timed call" => fn -> ignore(Inbox.take(other, timeout: 100)) end,
      "idle key" => fn -> ignore(Box.take(2)) end,
      "call with an id" => fn -> ignore(Box.take(2, id: "take")) end,
      "keys" => fn -> ignore(Box.keys()) end,
      "no sleep" => fn -> Timer.sleep(0) end,
      "function value" => fn -> ignore([0].map(Timer.sleep)) end,
      "local query" => fn -> ignore(Process.alive(other)) end,
      "file" => fn -> ignore(File.exists("missing")) end,
      "database" => fn -> Sqlite.close(Sqlite.open(":memory:").unwrap()) end,
      "spawn" => fn -> ignore(spawn(fn -> () end)) end,
      "job" => fn -> ignore(Job.async(fn -> 1 end)) end
    }
    for {name, operation} in operations do
      assert_eq((name, around(inbox, operation)), (name, [1]))
    end
  end)
end

test("computation, output and the helper processes of the runtime release nothing") do
  simulate(fn ->
    start(["a"])
    on_web(fn ->
      let inbox = new_inbox()
      let pid = Inbox.join(inbox)
      let operations = %{
        "attempt" => fn -> ignore(Service.attempt(fn -> 1 end)) end,
        "span" => fn -> Trace.span("span", fn -> () end) end,
        "output" => fn -> println("text") end,
        "regex" => fn -> ignore(Regex.is_match(~r/a+/, "a".repeat(100000))) end,
        "watched timer" => fn -> ignore(Timer.send_every(pid, 10, 3)) end,
        "failed lookup" => fn -> send(Process.whereis("missing"), 0) end
      }
      for {name, operation} in operations do
        assert_eq((name, around(inbox, operation)), (name, []))
      end
    end)
  end)
end

test("the effects of a handler precede its calls and its reply") do
  simulate(fn ->
    let inbox = new_inbox()
    commit(fn ->
      Inbox.put(inbox, 1)
      assert_eq(Inbox.take(inbox), [1])
      Box.put(2, 2)
      assert_eq(Box.take(2), [2])
      Inbox.put(inbox, 3)
    end)
    assert_eq(Inbox.take(inbox), [3])
  end)
end

test("a panic does not undo the sends of a service that the key has called") do
  simulate(fn ->
    let inbox = new_inbox()
    let other = new_inbox()
    let pid = Inbox.join(inbox)
    taken(other)
    abort(fn -> Inbox.forward(other, pid, 1) end)
    assert_eq(taken(inbox), [1])
  end)
end

test("the function of an ask can pass the address to another process") do
  simulate(fn ->
    let pid = Box.me(2)
    commit(fn ->
      let answer = Process.ask(pid, fn address ->
        send(address, 7)
        0
      end)
      assert_eq(answer, 7)
    end)
  end)
end

test("an invalid request panics at its line, and undoes the earlier effects") do
  simulate(fn ->
    Sim.allow_panic("the limit is")
    let action = fn ->
      Box.put(2, 1)
      Box.put(2, 2, id: "x".repeat(10000))
    end
    assert(Service.attempt(fn -> commit(action) end).is_err())
    assert_eq(taken_from(2), [])
  end)
end

test("a value that cannot be sent to another node panics at its line") do
  simulate(fn ->
    Sim.allow_panic("cannot send")
    start(["a", "b"])
    on_web(fn ->
      let inbox = new_inbox()
      let owner = Node.of(Box.me(1))
      let key = (2..50).to_list().find(fn key -> Node.of(Box.me(key)) != owner end).unwrap()
      let sink = spawn(fn -> Timer.sleep(10000) end)
      let operations = [
        fn value -> send(sink, value) end,
        fn value -> Box.start(key, fn -> ignore(value) end, false) end,
        fn (value :: String) -> Group.publish(Group.of("texts"), value) end
      ]
      for operation in operations do
        let action = fn ->
          Inbox.put(inbox, 1)
          operation("x".repeat(70000000))
        end
        assert(Service.attempt(fn -> commit(action) end).is_err())
        assert_eq(taken(inbox), [])
      end
    end)
  end)
end

test("a handler waits for a full connection at its send, and a release never waits") do
  simulate(fn ->
    start(["a"])
    on_web(fn -> Global.register("sink", spawn(fn -> Timer.sleep(100000) end)) end)
    Sim.pause("web")
    let on_host = fn function -> Sim.on("a", function).unwrap() end
    on_host(fn ->
      let sink = Global.whereis("sink")
      commit(fn ->
        for _ in 0..12 do
          send(sink, "x".repeat(1000000))
        end
        Box.put(2, 1)
      end)
      let action = fn ->
        Box.put(2, 2)
        send(sink, "last")
      end
      Box.start(1, action, false)
      assert_eq(taken_from(2), [1])
    end)
    Sim.resume("web")
    Timer.sleep(1000)
    on_host(fn -> assert_eq(taken_from(2), [2]) end)
  end)
end

test("an interruption undoes the effects that its handler holds") do
  simulate(fn ->
    let settings = %{"MESH_NODE_ROLES" => "host", "MESH_SHUTDOWN_TIMEOUT_MS" => "400"}
    Sim.start("a", settings, Node.start_from_env)
    start([])
    host("b")
    Timer.sleep(1000)
    let key = on_web(fn ->
      (1..50).to_list().find(fn key -> Node.of(Box.me(key)).starts_with("a") end).unwrap()
    end)
    let action = fn ->
      Box.put(key, 1)
      while Node.self().starts_with("a") do
        ()
      end
    end
    let stuck = begin(fn -> Box.run(key, action, false) end)
    Sim.stop("a")
    assert_eq(outcome(stuck), Err(Crashed("interrupted, because the node is stopping")))
    assert_eq(on_web(fn -> taken_from(key) end), [])
  end)
end

fn greet(conn :: Int, text :: String) do
  Ws.broadcast("hall", "before ${text}")
  Ws.join(conn, "hall")
  Ws.send(conn, "to ${text}")
  Ws.broadcast("hall", "for ${text}")
  Ws.leave(conn, "hall")
  ignore(Ws.broadcast("hall", "after ${text}"))
end

fn on_message(conn :: Int, text :: String) do
  Box.start(1, fn -> greet(conn, text) end, text == "broken")
end

fn next_text() = receive do
  Text(text) -> text
  after 300 -> ""
end

test("a panic undoes the messages for WebSocket connections and rooms") do
  simulate(fn ->
    Sim.start("a", host_settings(), fn ->
      let _ = Node.start_from_env()
      Ws.serve(fn _conn -> 1 end, on_message, fn _conn -> 1 end, 8080)
    end)
    Timer.sleep(2000)
    let client = Job.async(fn ->
      let socket = Ws.connect("ws://a:8080/", fn frame -> frame end).unwrap()
      send(socket, Text("broken"))
      send(socket, Text("ann"))
      [next_text(), next_text(), next_text()]
    end)
    assert_eq(Job.await(client), Ok(["to ann", "for ann", ""]))
  end)
end

test("a key that stops itself delivers its effects") do
  simulate(fn ->
    Box.quit(1)
    Box.start(
      1,
      fn ->
        Box.put(2, 2)
        ignore(Process.exit(Process.self(), "shutdown"))
      end,
      false
    )
    assert_eq(taken_from(2), [1, 2])
  end)
end

@sharded(role: "host") service Account do
  fn init(_id :: Int) = 100

  # Each route has another effect. The handler panics after it if `parts` is 0.
  call Transfer(to :: Int, cents :: Int, parts :: Int, route :: Int) :: Int do |balance|
    let pid = if route == 0 do
      Some(Account.me(100 + to))
    else
      None
    end
    case (pid, route) do
      (Some(pid), _) -> send(pid, cents)
      (_, 1) -> Account.deposit(to, cents)
      (_, 2) -> Account.deposit(to, cents, after: 20)
      (_, 3) -> Timer.send_after(self(), 20, cents)
      _ -> Account.relay(to, to + 100, cents)
    end
    (balance - cents, cents / parts)
  end

  cast Relay(to :: Int, cents :: Int) do |balance|
    Account.deposit(to, cents)
    balance
  end

  cast Deposit(cents :: Int) do |balance|
    balance + cents
  end

  call Me() :: Pid<Int> do |balance|
    (balance, self())
  end

  call Balance() :: Int do |balance|
    (balance, balance)
  end

  receive do |balance|
    cents -> balance + cents
  end
end

# Make random transfers, and return the number of those that have failed.
fn transfer_randomly(_client :: Int) -> Int do
  let outcomes = for _ in 0..15 do
    Timer.sleep(Random.int(0..101))
    let (from_id, to) = (Random.int(0..5), Random.int(0..5))
    let (cents, parts, route) = (Random.int(1..51), Random.int(0..3), Random.int(0..5))
    Service.attempt(fn -> Account.transfer(from_id, to, cents, parts, route) end)
  end
  outcomes.filter(Result.is_err).length()
end

test("transfers conserve money while handlers panic and keys move") do
  Sim.run(fn ->
    Sim.allow_panic("division by zero")
    start(["a", "b"])
    let clients = begin(fn -> Job.map([1, 2, 3, 4], transfer_randomly).map(Result.unwrap) end)
    replace("a", "c")
    assert(outcome(clients).unwrap().sum() > 0)
    Timer.sleep(1000)
    let balances = on_web(fn -> Account.keys().map(fn id -> Account.balance(id) end) end)
    assert_eq(balances.sum(), 100 * balances.length())
  end)
end
