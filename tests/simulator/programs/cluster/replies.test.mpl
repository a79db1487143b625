# The failures of later replies and of `Process.ask` between nodes.

from Nodes import connect, node, on, start

service Holder do
  fn init() -> List<Pid<Int>> = []

  call Hold() :: Int do |held, reply|
    held.append(reply)
  end

  call Unsendable() :: Regex do |held, reply|
    send(reply, ~r/a/)
    held
  end

  call Held() :: List<Pid<Int>> do |held|
    ([], held)
  end

  cast Jam() do |held|
    Process.limit(Process.self(), 1)
    Timer.sleep(60000)
    held
  end

  terminate do |held|
    for reply in held.take(1) do
      send(reply, 99)
    end
  end
end

type Request do
  Large(Pid<String>)
  Keep(Pid<String>)
  Quit(Pid<String>)
end

actor desk() do
  receive do
    # The exit must not overtake the reply, which needs several frames.
    Large(reply) -> send(reply, String.repeat("x", 1000000))
    Keep(_) -> Timer.sleep(60000)
    Quit(_) -> ()
  end
end

fn start_holder() -> Pid<Holder> = Holder.start()

fn limit(pid :: Pid) = Process.limit(pid, 1)

fn cluster(check) do
  Sim.run(fn ->
    for machine in ["a", "b", "c"] do
      start(machine, %{})
    end
    assert_eq([connect("b", "a"), connect("c", "a"), connect("c", "b")], [0, 0, 0])
    check()
  end)
end

fn remote_holder() = Node.call(node("a"), start_holder).unwrap()

# Starts a call on this node, and returns its job and its address.
fn hold(holder, request) do
  let job = Job.async(fn -> Service.attempt(request) end)
  Timer.sleep(500)
  (job, Holder.held(holder).head())
end

actor watcher(pid :: Pid) do
  receive do
    reply -> do
      Process.monitor(pid)
      receive do
        (:down, _, _, reason) -> send(reply, reason)
      end
    end
  end
end

test("the default timeout ends the address, as a third node sees it") do
  cluster(fn ->
    on("b", fn ->
      let holder = remote_holder()
      let (job, reply) = hold(holder, fn -> Holder.hold(holder) end)
      assert_eq(Node.call(node("c"), is_alive, reply), Ok(true))
      assert_eq(Process.ask(Node.spawn(node("c"), watcher, reply), fn to -> to end), "shutdown")
      assert_eq(Job.await(job), Ok(Err(Timeout)))
      assert_eq(Node.call(node("c"), is_alive, reply), Ok(false))
      send(reply, 1)
    end)
    on("a", fn ->
      let holder = Holder.start()
      let (job, reply) = hold(holder, fn -> Holder.hold(holder) end)
      assert_eq(Job.await(job), Ok(Err(Timeout)))
      assert(not Process.alive(reply))
      send(reply, 2)
    end)
  end)
end

fn is_alive(pid :: Pid) = Process.alive(pid)

test("the exit of the caller ends the address") do
  cluster(fn ->
    on("b", fn ->
      let holder = remote_holder()
      let caller = spawn(fn -> Holder.hold(holder, timeout: :infinity) end)
      Timer.sleep(500)
      let reply = Holder.held(holder).head()
      assert(Process.alive(reply))
      Process.exit(caller, "shutdown")
      Timer.sleep(500)
      assert(not Process.alive(reply))
    end)
  end)
end

test("the loss of the connection ends the call and the address") do
  cluster(fn ->
    on("b", fn ->
      let holder = remote_holder()
      let (job, reply) = hold(holder, fn -> Holder.hold(holder, timeout: :infinity) end)
      Node.disconnect(node("a"))
      assert_eq(Job.await(job), Ok(Err(NoConnection)))
      Timer.sleep(500)
      Node.connect(node("a"))
      assert(not Process.alive(reply))
    end)
  end)
end

test("a node that stops lets `terminate` reply, and fails the other callers") do
  cluster(fn ->
    on("b", fn ->
      let holder = remote_holder()
      for _ in 0..2 do
        spawn(fn ->
          Sim.note(
            "outcome",
            "${Service.attempt(fn -> Holder.hold(holder, timeout: :infinity) end)}"
          )
        end)
      end
      Timer.sleep(500)
    end)
    Sim.stop("a")
    Sim.eventually("both callers resume", 1000, fn -> Sim.history("outcome").length() == 2 end)
    assert_eq(Sim.history("outcome").map(fn ((_, text)) -> text end).sort(), [
      "Err(Crashed(shutdown))",
      "Ok(99)"
    ])
  end)
end

test("a call fails if its reply cannot be sent or the mailbox is full") do
  cluster(fn ->
    on("b", fn ->
      let holder = remote_holder()
      let outcome = Service.attempt(fn -> Holder.unsendable(holder) end)
      assert("${outcome}".contains("cannot send a value of type Regex"))
      Holder.jam(holder)
      Timer.sleep(500)
      assert_eq(Service.attempt(fn -> Holder.hold(holder, timeout: 500) end), Err(Timeout))
      assert_eq(Service.attempt(fn -> Holder.hold(holder) end), Err(Overloaded))
    end)
  end)
end

fn ask(pid, create) = Service.attempt(fn -> Process.ask(pid, create).length() end)

test("an ask fails like a call") do
  cluster(fn ->
    on("b", fn ->
      let (first, second, third) = (
        Node.spawn(node("a"), desk),
        Node.spawn(node("a"), desk),
        Node.spawn(node("a"), desk)
      )
      assert_eq(ask(first, Large), Ok(1000000))
      assert_eq(ask(first, Large), Err(NoProcess))
      assert_eq(ask(second, Quit), Err(Crashed("normal")))
      let begin = Timer.now_ms()
      assert_eq(ask(third, Keep), Err(Timeout))
      assert_eq((Timer.now_ms() - begin + 50) / 100, 50)
      Node.call(node("a"), limit, third).unwrap()
      let waiter = Job.async(fn -> ask(third, Keep) end)
      Timer.sleep(500)
      assert_eq(ask(third, Keep), Err(Overloaded))
      Node.disconnect(node("a"))
      assert_eq(Job.await(waiter), Ok(Err(NoConnection)))
      assert_eq(ask(third, Keep), Err(NoConnection))
    end)
  end)
end
