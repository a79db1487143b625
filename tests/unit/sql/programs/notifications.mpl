type Event do
  Notified(String, String)
  Lost(String)
end

fn event(result) do
  case result do
    Ok((channel, payload)) -> Notified(channel, payload)
    Err(reason) -> Lost(reason)
  end
end

actor worker(url :: String) do
  let pool = Pool.open(url, 1, 1, 60000).unwrap()
  Pg.listen(url, ["jobs", "Odd \"name\"; --"], self(), event).unwrap()
  for (channel, payload) in [("jobs", "é"), ("other", "no"), ("Odd \"name\"; --", "")] do
    Pool.execute(pool, "SELECT pg_notify($1, $2)", [channel, payload]).unwrap()
  end
  for _ in 0..2 do
    receive do
      Notified(channel, payload) -> println("${channel}: [${payload}]")
      Lost(reason) -> println("lost: ${reason}")
    end
  end
end

# The listener exits with the worker, so the program exits too.
fn main() do
  spawn(worker, List.head(Env.args()))
  ()
end
