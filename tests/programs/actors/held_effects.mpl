# The effects of a key's handler under preemption, exit signals, Python calls and transactions.

@python("abs(n)") fn in_thread(n :: Int) -> Int

@python("abs(n)", :here) fn in_place(n :: Int) -> Int

@python("trio.sleep(0)", :trio) fn in_trio() -> ()

@python("pid.send(n)", :here) fn send_from_python(pid :: Pid<Int>, n :: Int) -> ()

@python("function()") fn call_back(function :: Fun() -> ()) -> ()

service Inbox do
  fn init() -> List<Int> = []

  call Take() :: List<Int> do |items|
    ([], items)
  end

  # This handler is short enough to run on the stack of its caller.
  call Forward(to :: Pid<Int>) :: () do |items|
    (items, send(to, 3))
  end

  call Me() :: Pid<Int> do |items|
    (items, self())
  end

  receive do |items|
    n -> items.append(n)
  end
end

@sharded service Runner do
  fn init(_id :: Int) = 0

  call Run(action :: Fun() -> ()) :: Int do |count|
    action()
    (count, 1 / count)
  end

  call Me() :: Pid do |count|
    (count, Process.self())
  end

  call Follow(inbox :: Pid<Int>) :: Int do |count|
    send(inbox, 1)
    let _ = Runner.monitor(2, "gone")
    (count, 1 / count)
  end

  receive do |count|
    "gone" -> count
  end

  terminate do
    Timer.sleep(1)
  end
end

fn is_set(flag :: String) = Process.whereis(flag) != Process.whereis("")

fn fail_after(action :: Fun() -> ()) = Service.attempt(fn -> Runner.run(1, action) end)

# Start a handler that sends 1, and then computes until the name "stop" is registered.
fn start_computing(inbox :: Pid<Int>) do
  Process.unregister("computing")
  Process.unregister("stop")
  let job = Job.async(fn ->
    fail_after(fn ->
      send(inbox, 1)
      Process.register("computing", inbox)
      while not is_set("stop") do
        ()
      end
    end)
  end)
  while not is_set("computing") do
    Timer.sleep(1)
  end
  job
end

fn main() do
  let service_pid = Inbox.start()
  let inbox = Inbox.me(service_pid)
  let show = fn label -> println("${label}: ${Inbox.take(service_pid)}") end
  let around = fn label, operation ->
    let _ = fail_after(fn ->
      send(inbox, 1)
      operation()
      send(inbox, 2)
    end)
    show(label)
  end

  let preempted = start_computing(inbox)
  show("preempted")
  Process.register("stop", Process.self())
  let _ = Job.await(preempted)
  show("panicked")

  let key = Runner.me(1)
  let stopped = start_computing(inbox)
  Process.exit(key, "shutdown")
  let _ = Job.await(stopped)
  show("stopped")

  let _ = Service.attempt(fn -> Runner.follow(1, inbox) end)
  show("another key started")
  let other = Inbox.start()
  around("inline handler", fn -> Inbox.forward(other, inbox) end)
  around("thread", fn ->
    if in_thread(1) == 0 do
      panic("zero")
    end
  end)
  around("trio", in_trio)
  around("in place", fn ->
    if in_place(1) == 0 do
      panic("zero")
    end
  end)
  around("sent by Python", fn -> send_from_python(inbox, 3) end)
  around("callback", fn -> call_back(fn -> send(inbox, 3) end) end)
  let pool = Pool.open("sqlite::memory:", 1, 1, 2000).unwrap()
  around("transaction", fn ->
    let _ :: Result<(), String> = Repo.transaction(pool, fn _ -> Ok(send(inbox, 3)) end)
  end)
  Pool.close(pool)
end
