# A node that uses each part of the protocol with its peer, once for each line of stdin.

type Command do
  Add(Int)
  Get(Pid<Int>)
end

fn counter(total :: Int) do
  receive do
    Add(n) -> counter(total + n)
    Get(reply) ->
      send(reply, total)
      counter(total)
  end
end

pub fn news() -> Group<Int> = Group.of("news")

service Ledger do
  fn init() = 0

  cast Add(n :: Int) do |total|
    total + n
  end

  call Total() :: Int do |total|
    (total, total)
  end
end

@sharded service Tally do
  fn init(_key :: Int) = 0

  call Add(n :: Int) :: Int do |total|
    (total + n, total + n)
  end

  call Host() :: String do |total|
    (total, Node.self())
  end

  call Address() :: Pid do |total|
    (total, Process.self())
  end

  watch Total() :: Int do |total|
    total
  end
end

@entity service Account do
  fn init(_key :: Int) = 0

  call Add(n :: Int) :: Int do |total|
    (total + n, total + n)
  end

  call Host() :: String do |total|
    (total, Node.self())
  end

  watch Total() :: Int do |total|
    total
  end
end

pub fn approval() -> Signal<Bool> = Signal.of("approval")

pub fn progress() -> Stream<Int> = Stream.of("progress")

@workflow pub fn grant(cents :: Int) -> Int do
  Workflow.emit(progress(), cents)
  case Workflow.receive(approval(), 86400000) do
    Some(true) -> cents
    _ -> 0
  end
end

fn apply(function :: Fun(Int) -> Int, n :: Int) -> Int = function(n)

fn start_counter() -> Pid<Command> = spawn(counter, 0)

fn announce(n :: Int) = Group.publish(news(), n)

actor listener(peer :: String) do
  Group.join(news(), self())
  println("members ${Node.call(peer, member_count)}")
  Node.call(peer, announce, 7).unwrap()
  receive do
    n -> println("heard ${n}")
  end
end

fn member_count() -> Int = Group.members(news()).length()

actor watcher(pid :: Pid) do
  Process.monitor(pid)
  Process.exit(pid, "enough")
  receive do
    (:down, _, _, reason) -> println("down ${reason}")
  end
end

fn use_processes(peer :: String) do
  let step = String.length("abc")
  println("called ${Node.call(peer, apply, fn n -> n + step end, 4)}")
  let pid = Node.call(peer, start_counter).unwrap()
  for n in 0..100 do
    send(pid, Add(n))
  end
  println("asked ${Process.ask(pid, Get)}")
  println("registered ${Global.register("counter of ${peer}", pid)}")
  spawn(listener, peer)
  spawn(watcher, Node.spawn(peer, counter, 0))
end

fn obey(line :: String) do
  case String.split(line, " ") do
    ["processes", peer] -> use_processes(peer)
    ["kill", key] -> spawn(watcher, Tally.address(key.to_int().unwrap()))
    _ -> panic(line)
  end
end

actor obey_input() do
  case IO.read_line() do
    Err("end of input") -> ()
    Ok(line) ->
      obey(line)
      obey_input()
    Err(text) -> panic(text)
  end
end

fn main() do
  Node.start_from_env().unwrap()
  Global.register("ledger of ${Node.self()}", Ledger.start())
  println("ready ${Node.self()}")
  spawn(obey_input)
end
