# Links, monitors, calls, supervisors, jobs, groups and global names, with many pending at once.
service Slow do
  fn init() = 0

  call Next() :: Int do |n|
    Timer.sleep(Random.int(1..300))
    (n + 1, n)
  end
end

pub fn square(n :: Int) = n * n

fn news() -> Group<String> = Group.of("news")

fn join() do
  Node.start_from_env().unwrap()
  Timer.sleep(1000)
end

actor subscriber() do
  Group.join(news(), self())
  Timer.send_every(self(), 20000, "tick")
  while true do
    receive do
      text -> println("${text} ${Group.local(news())}")
    end
  end
end

actor flaky() do
  Timer.sleep(Random.int(5000..15000))
  Process.exit(Process.self(), "tired")
  terminate do
    println("flaky ${Process.self()} exits")
  end
end

supervisor Keeper do
  strategy: one_for_all
  max_restarts: 100
  max_seconds: 1

  child first do
    start: fn -> spawn(flaky) end
  end

  child second do
    start: fn -> spawn(flaky) end
  end

  child subscriber do
    start: fn -> spawn(subscriber) end
  end
end

actor client(name :: String) do
  Process.trap_exit(true)
  let server = Global.whereis(name)
  Process.link(server)
  Process.monitor(server)
  let reply = Service.attempt(fn -> Slow.next(server) end)
  println("${server} ${server.hash()} ${reply}")
  # Other clients are waiting for their replies.
  if Random.int(0..4) == 0 do
    Process.exit(server, "kill")
  end
  receive do
    _ -> println("${Process.self()} lost ${server}")
    after 8000 -> ()
  end
end

fn tangle() do
  join()
  spawn(Keeper)
  while true do
    let name = Random.pick(["x", "y"]).unwrap()
    println("${name}: ${Global.register(name, Slow.start())}")
    for _ in 0..3 do
      spawn(client, name)
    end
    Group.publish(news(), "${Crypto.uuid4()} ${DateTime.utc_now()}")
    let squares = Job.map(Node.list(), fn node -> Node.call(node, square, 3) end)
    let members = Service.attempt(fn -> Group.members(news()) end)
    println("${Node.list()} ${squares} ${members}")
    Timer.sleep(Random.int(2000..10000))
  end
end

test("five nodes link and call under chaos") do
  Sim.run(fn ->
    for name in ["a", "b", "c", "d", "e"] do
      Sim.start(name, tangle)
    end
    Sim.chaos(20000)
    Sim.stop("a")
    Timer.sleep(2000)
  end)
end
