# A node with sharded services, for the tests of their metrics, traces and dashboard. The arguments
# are its name, the cookie and its peers. Each line of the input is a command, which prints `ok`.

@sharded service Room do
  fn init(_name :: String) = 0

  call Join() :: Int do |count|
    (count + 1, count + 1)
  end

  cast Leave() do |count|
    count - 1
  end

  call Split(by :: Int) :: Int do |count|
    (count, count / by)
  end

  cast Hold(path :: String) do |count|
    while not File.exists(path) do
      Timer.sleep(50)
    end
    count
  end
end

@sharded service Desk do
  fn init(_name :: String) -> List<Pid<Int>> = []

  call Wait(divisor :: Int) :: Int do |waiting, reply|
    let _ = 1 / divisor
    waiting.append(reply)
  end

  call Waiting() :: Int do |waiting|
    (waiting, waiting.length())
  end

  cast Serve() do |waiting|
    for reply in waiting do
      send(reply, 1)
    end
    []
  end
end

# Its state cannot move.
@sharded service Gauge do
  fn init(_id :: Int) = Metric.gauge("open_doors", "Open doors.", [])

  call Read() :: Int do |gauge|
    (gauge, 0)
  end
end

@sharded(role: "referee") service Match do
  fn init(_id :: Int) = 0

  cast Score() do |points|
    points + 1
  end
end

fn each_room(count :: Int, action) do
  for number in 0..count do
    action("room ${number}")
  end
  ()
end

fn read_gauges(count :: Int) do
  for id in 0..count do
    Gauge.read(id)
  end
  ()
end

fn queue_at(desk :: String) = Job.async(fn -> Desk.wait(desk, 1, timeout: 60000) end)

fn await_queue(desk :: String) do
  while Desk.waiting(desk) == 0 do
    Timer.sleep(1)
  end
end

fn crash() do
  let _ = Service.attempt(fn -> Room.split("room 0", 0) end)
  let _ = Service.attempt(fn -> Desk.wait("room 0", 0) end)
  ()
end

fn perform(command :: String, argument :: String) do
  let count = String.to_int(argument).unwrap_or(32)
  case command do
    "join" -> each_room(count, fn room -> Room.join(room) end)
    "hold" -> each_room(count, fn room -> Room.hold(room, argument) end)
    "leave" -> each_room(count, fn room -> Room.leave(room) end)
    "wait" -> each_room(count, fn room -> Job.async(fn -> Room.join(room, timeout: 60000) end) end)
    "queue" -> each_room(count, queue_at)
    "queued" -> each_room(count, await_queue)
    "serve" -> each_room(count, fn desk -> Desk.serve(desk) end)
    "crash" -> crash()
    "gauge" -> read_gauges(count)
    _ -> Match.score(1)
  end
end

actor console() do
  for line in IO.lines() do
    let words = line.split("|")
    Trace.resume(words.get(2), "command", fn -> perform(words.get(0), words.get(1)) end)
    println("ok")
  end
  ()
end

fn main() do
  let _ = Node.start(Env.args().get(0), Env.args().get(1))
  for peer in Env.args().drop(2) do
    let _ = Node.connect(peer)
  end
  let _ = spawn(console)
  println("ready")
end
