# The pauses of two nodes while a large value crosses between them. A pause is the CPU time between
# two wake-ups of a process that sleeps for 1 ms. The `client` prints the longest pauses of the
# sender and of the receiver in ms, for a message, for an argument and for a result.

@python("time.process_time_ns", :here) fn cpu_ns() -> Int
@python("random.randbytes", :here) fn random_bytes(size :: Int) -> Bytes

type Payload do
  Binary(Bytes)
  Text(String)
  Items(List<String>)
end

fn create(kind :: String, size :: Int) -> Payload do
  case kind do
    "Bytes" -> Binary(random_bytes(size))
    "ASCII String" -> Text(String.repeat("hello you ", size / 10))
    "Cyrillic String" -> Text(String.repeat("привет, ты", size / 18))
    _ -> Items(for n in 0..(size / 62) do
      String.pad_start("${n}", 60, "x")
    end)
  end
end

actor meter(last :: Int, longest :: Int) do
  receive do
    asker -> send(asker, Math.max(longest, cpu_ns() - last) / 1000000)
    after 1 ->
      let now = cpu_ns()
      meter(now, Math.max(longest, now - last))
  end
end

fn start_meter() -> Pid = spawn(meter, cpu_ns(), 0)

fn stop_meter(pid :: Pid) -> Int do
  Timer.sleep(20)
  send(pid, self())
  receive do
    ms -> ms
  end
end

service Holder do
  fn init(kind :: String, size :: Int) -> Payload = create(kind, size)

  call Get() :: Payload do |payload|
    (payload, payload)
  end
end

fn hold(kind :: String, size :: Int) -> Pid = Holder.start(kind, size)

fn fetch(holder :: Pid) -> Payload = Holder.get(holder)

fn accept(_payload :: Payload) -> Int = 0

actor sink(boss :: Pid) do
  receive do
    Binary(_) | Text(_) | Items(_) -> send(boss, 0)
  end
end

# Returns the longest pauses of this node and of `peer` while `transfer` runs.
fn pauses(peer :: String, transfer) -> List<Int> do
  let (here, there) = (start_meter(), Node.call(peer, start_meter).unwrap())
  transfer()
  [stop_meter(here), stop_meter(there)]
end

fn measure(peer :: String, kind :: String, size :: Int) -> List<List<Int>> do
  let (first, second) = (create(kind, size), create(kind, size))
  let holder = Node.call(peer, hold, kind, size).unwrap()
  let message = pauses(peer, fn ->
    send(Node.spawn(peer, sink, self()), first)
    receive do
      done -> done
    end
  end)
  let argument = pauses(peer, fn -> Node.call(peer, accept, second).unwrap() end)
  let result = pauses(peer, fn -> accept(Node.call(peer, fetch, holder).unwrap()) end)
  [message, argument, result.reverse()]
end

fn main() do
  case Env.args() do
    ["server", name, cookie] -> println("ready ${Node.start(name, cookie)}")
    ["client", name, cookie, peer, kind, size] -> do
      Node.start(name, cookie)
      println(Json.encode(measure(peer, kind, size.to_int().unwrap())))
      exit(0)
    end
    _ -> panic("unknown arguments")
  end
end
