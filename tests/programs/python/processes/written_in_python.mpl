# Python async functions as processes: spawning, messaging and supervision.

@python("workers.doubler", :trio) fn doubler(name :: String)
@python("workers.echo", :trio) fn echo()
@python("workers.how_it_ended") fn how_it_ended() -> String

fn start() -> Pid do
  let pid = spawn(doubler, "worker")
  Process.register("doubler", pid)
  pid
end

supervisor Fleet do
  strategy: one_for_one
  max_restarts: 1
  max_seconds: 60

  child doubling do
    start: fn -> start() end
    restart: permanent
  end
end

# Returns the restarted process after the old one has exited.
fn restarted(old :: Pid) -> Pid do
  let now = Process.whereis("doubler")
  if now == old || now == Process.whereis("nobody") do
    Timer.sleep(1)
    restarted(old)
  else
    now
  end
end

fn main() do
  let me = self()
  let fleet = spawn(Fleet)
  Process.monitor(fleet)
  let first = Process.whereis("doubler")
  send(first, (me, 21))
  receive do
    text -> println(text)
  end
  send(first, (me, 0))
  println(how_it_ended())
  let second = restarted(first)
  send(second, (me, 4))
  receive do
    text -> println(text)
  end
  send(second, (me, 0))
  println(how_it_ended())
  receive do
    (:down, _, _, reason) -> println("the fleet ended: ${reason}")
  end
  let pid = spawn(echo)
  println("${Process.ask(pid, fn reply -> (reply, [1, 2]) end)}")
  println("${Process.ask(pid, fn reply -> (reply, %{"a" => Some(1)}) end)}")
end
