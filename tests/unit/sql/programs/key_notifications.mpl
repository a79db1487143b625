type Event do
  Notified(Result<(String, String), String>)
end

fn url() = List.head(Env.args())

@sharded service Room do
  fn init(_name :: String) = (Pg.listen(url(), ["jobs"], self(), Notified).unwrap(), [])

  call Pids() :: (Pid<Event>, Pid<()>) do |(listener, seen)|
    ((listener, seen), (self(), listener))
  end

  call Seen() :: List<String> do |(listener, seen)|
    ((listener, seen), seen)
  end

  receive do |(listener, seen)|
    Notified(result) -> (listener, seen.append("${result}"))
  end
end

fn await(condition) do
  while not condition() do
    Timer.sleep(1)
  end
end

fn main() do
  let (room, listener) = Room.pids("red")
  println((Process.info(listener).get("links") == "${room}").to_string())
  let pool = Pool.open(url(), 1, 1, 60000).unwrap()
  Pool.execute(pool, "NOTIFY jobs, 'one'", []).unwrap()
  await(fn -> Room.seen("red") != [] end)
  println(Room.seen("red").get(0))

  # Only the key itself can start its listener, and a rejected one must not keep its connection.
  let count = Process.list().length()
  let job = Job.async(fn -> Pg.listen(url(), ["jobs"], room, Notified) end)
  println(Job.await(job).is_err().to_string())
  await(fn -> Process.list().length() == count end)

  Service.stop(room)
  await(fn -> not Process.alive(listener) end)
end
