# Returning `Err` counts as a crash, so a transient child that does so is restarted.
fn attempt(n :: Int) -> Int ! String do
  if n < 3 do
    Err("attempt ${n}")
  else
    Ok(n)
  end
end

actor counter(n :: Int) do
  receive do
    pid -> do
      send(pid, n)
      counter(n + 1)
    end
  end
end

actor worker(boss :: Pid, number :: Pid) do
  send(number, self())
  let n = receive do
    n -> n
  end
  send(boss, "begins ${n}")
  let done = attempt(n)?
  send(boss, "done ${done}")
end

supervisor Workers do
  strategy: one_for_one
  max_restarts: 10
  max_seconds: 60
  child worker do
    start: fn -> spawn(worker, Process.whereis("boss"), Process.whereis("number")) end
    restart: transient
  end
end

fn main() do
  Process.register("boss", self())
  Process.register("number", spawn(counter, 1))
  spawn(Workers)
  for _ in 0..4 do
    receive do
      line -> println(line)
    end
  end
  ()
end
