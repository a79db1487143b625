# `spawn` of a value that returns a pid delivers messages to that pid, whatever wraps the actor.
actor worker(parent :: Pid, n :: Int) do
  receive do
    k -> send(parent, "${k + n}")
  end
end

actor journal(parent :: Pid, prefix :: String) do
  receive do
    event -> send(parent, prefix <> Json.encode(event))
  end
end

actor crasher(reason :: String) do
  receive do
    :crash -> Process.exit(Process.self(), reason)
  end
end

service Counter do
  fn init(n :: Int) -> Int = n

  call Get() :: Int do |n|
    (n, n)
  end
end

supervisor Workers(start :: Fun(Pid, Int) -> Pid<Int>, parent :: Pid) do
  child one do
    start: fn ->
      let pid = spawn(start, parent, 40)
      send(pid, 2)
      pid
    end
    restart: transient
  end
end

fn start_worker(parent :: Pid, n :: Int) -> Pid<Int> = spawn(worker, parent, n)

fn start_slowly(parent :: Pid, n :: Int) -> Pid<Int> do
  Timer.sleep(1)
  spawn(worker, parent, n)
end

fn launch(f :: Fun(Pid, Int) -> Pid<Int>, parent :: Pid) -> Pid<Int> = spawn(f, parent, 1)

fn launch_linked<M>(f :: Fun(String) -> Pid<M>) -> Pid<M> = spawn_link(f, "boom")

fn main() do
  let me = self()
  let print_reply = fn ->
    receive do
      text -> println(text)
      after 5000 -> println("lost")
    end
  end
  for start in [worker, start_worker, start_slowly, fn to, n -> spawn(worker, to, n * 10) end] do
    send(launch(start, me), 1)
    print_reply()
  end
  let sink = journal
  send(spawn(sink, me, "event "), [1, 2])
  print_reply()
  send(spawn_link(sink, me, "event "), json { a: 1 })
  print_reply()
  let start_counter = Counter.start
  println("${Counter.get(spawn(start_counter, 7))}")
  spawn(Workers, start_worker, me)
  print_reply()
  # A closure that receives keeps its own process.
  let relay = fn ->
    receive do
      n -> send(spawn(worker, me, n), 1)
    end
    self()
  end
  send(spawn(relay), 4)
  print_reply()
  Process.trap_exit(true)
  for start in [crasher, fn reason -> spawn(crasher, reason) end] do
    let pid = launch_linked(start)
    send(pid, :crash)
    receive do
      (:exit, from, reason) -> println("${from == pid} ${reason}")
    end
  end
end
