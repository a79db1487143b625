# `Process.ask` and its failures.

type Request do
  Count(String, Pid<Int>)
  Name(Pid<String>)
  Ignore(Pid<Int>)
  Last(Pid<Pid<Int>>)
  Quit(String, Pid<Int>)
  Farewell(Pid<Int>)
end

actor shop(last :: Option<Pid<Int>>) do
  receive do
    Count(item, reply) -> do
      send(reply, String.length(item))
      shop(last)
    end
    Name(reply) -> do
      send(reply, "corner shop")
      shop(last)
    end
    Ignore(reply) -> shop(Some(reply))
    Last(reply) -> do
      last.map(fn address -> send(reply, address) end)
      shop(last)
    end
    Quit(reason, _) -> do
      Process.exit(self(), reason)
      ()
    end
    Farewell(reply) -> send(reply, 0)
  end
end

actor sleeper() do
  Timer.sleep(60000)
  receive do
    Ignore(_) -> ()
  end
end

fn outcome(pid, create, ms) = "#{Service.attempt(fn -> Process.ask(pid, create, timeout: ms) end)}"

fn main() do
  let pid = spawn(shop, None)
  println("#{Process.ask(pid, fn reply -> Count("apples", reply) end) + 1}")
  println(Process.ask(pid, Name, timeout: :infinity))

  println(outcome(pid, Ignore, 1))
  println(outcome(pid, Ignore, -5))
  println("alive: #{Process.alive(Process.ask(pid, Last))}")
  println("watchers: '#{Process.info(pid).get("watchers")}'")

  println(outcome(pid, Farewell, 5000))
  println(outcome(pid, Farewell, 5000))
  for reason in ["normal", "shutdown", "noproc"] do
    println(outcome(spawn(shop, None), fn reply -> Quit(reason, reply) end, 5000))
  end
  println(outcome(Process.self(), Ignore, 5000))

  let busy = spawn(sleeper)
  Process.limit(busy, 1)
  println(outcome(busy, Ignore, 1))
  println(outcome(busy, Ignore, 5000))
  Process.exit(busy, "shutdown")
end
