# In a service with a `receive`, `init` runs in the service process and `start` waits for it. If
# `init` panics, so does `start`, with a single report located in `init`.
service Strict do
  fn init(customer :: Pid, n :: Int) do
    send(customer, self())
    Timer.sleep(1)
    if n < 0 do
      panic("negative")
    end
    n
  end

  call Get() do |n|
    (n, n)
  end

  receive do |n|
    "again" -> n + 1
  end
end

service Endless do
  fn init(customer :: Pid) do
    send(customer, self())
    Timer.sleep(1000000)
    0
  end

  receive do |n|
    _ -> n
  end
end

supervisor Team do
  child strict do
    start: fn -> Strict.start(spawn(fn -> () end), 5) end
  end
end

supervisor Broken do
  child strict do
    start: fn -> Strict.start(spawn(fn -> () end), -5) end
  end
end

actor starter(customer :: Pid) do
  Endless.start(customer)
  println("unreachable")
end

fn main() do
  let strict = Strict.start(self(), 1)
  receive do
    pid -> println("its own: ${pid == strict}")
  end
  send(strict, "again")
  println("${Strict.get(strict)}")

  println("${Job.await(Job.async(fn -> Strict.get(Strict.start(spawn(fn -> () end), -1)) end))}")

  # If the service is terminated during startup, the starter crashes.
  let first = spawn(starter, self())
  receive do
    pid -> Process.exit(pid, "kill")
  end
  Process.monitor(first)
  receive do
    (:down, _, _, reason) -> println(reason)
  end
  # If the starter exits during startup, no service is left running.
  let second = spawn(starter, self())
  receive do
    pid -> do
      Process.monitor(pid)
      Process.exit(second, "kill")
      receive do
        (:down, _, _, reason) -> println("without its starter: ${reason}")
      end
    end
  end

  println("${Supervisor.count(spawn(Team))}")
  println("${Process.alive(spawn(Broken))}")
end
