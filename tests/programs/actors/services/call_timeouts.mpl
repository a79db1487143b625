# The caller chooses the timeout. The service continues, and a late reply is discarded.
service Store do
  fn init() -> Int do
    0
  end

  call Slow(ms :: Int) :: Int do |n|
    Timer.sleep(ms)
    (n + 1, n + 1)
  end

  call Size() :: Int do |n|
    (n, n)
  end

  call Look(options :: Map<String, Int>) :: Int do |n|
    (n, Map.get(options, "timeout"))
  end

  cast Keep(options :: Map<String, Int>) do |_|
    Map.get(options, "timeout")
  end
end

# Deadlock: each service calls the other while the other is busy.
service Ping do
  fn init() -> Pid<()> do
    Process.self()
  end

  cast Know(pong :: Pid<()>) do |_|
    pong
  end

  cast Go() do |pong|
    println("never: ${Pong.back(pong, timeout: 100)}")
    pong
  end

  call Rest() :: Int do |pong|
    (pong, 1)
  end
end

service Pong do
  fn init(ping :: Pid<()>) -> Pid<()> do
    ping
  end

  call Back() :: Int do |ping|
    (ping, Ping.rest(ping, timeout: :infinity))
  end
end

actor attempt() do
  receive do
    work -> work()
  end
end

fn main() do
  let store = Store.start()
  let try = fn label, work ->
    let caller = spawn(attempt)
    Process.monitor(caller)
    send(caller, work)
    receive do
      (:down, _, _, reason) -> println("${label}: ${reason}")
    end
  end
  try("slow", fn -> println("${Store.slow(store, 30, timeout: 20)}") end)
  println("then: ${Store.size(store, timeout: :infinity)}")
  println("in time: ${Store.slow(store, 1, timeout: 60000)}")
  println("piped: ${store |> Store.slow(1, timeout: :infinity)}")
  println(
    "a map: ${Store.look(store, timeout: 5)} ${Store.look(store, %{"timeout" => 6}, timeout: 60000)}"
  )
  Store.keep(store, timeout: 7)
  println("kept: ${Store.size(store)}")
  let ping = Ping.start()
  let pong = Pong.start(ping)
  Ping.know(ping, pong)
  Process.monitor(ping)
  Ping.go(ping)
  receive do
    (:down, _, _, reason) -> println("each other: ${reason}")
  end
end
