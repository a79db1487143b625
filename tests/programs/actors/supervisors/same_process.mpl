# Each child must be a distinct process. A start function that returns the pid of another child, or
# of the supervisor, counts as a failed start.
actor worker() do
  receive do
    :never -> ()
  end
end

fn the_worker(name :: String) -> Pid do
  if not Process.alive(Process.whereis(name)) do
    Process.register(name, spawn(worker))
  end
  Process.whereis(name)
end

supervisor Twins do
  child first do
    start: fn -> the_worker("twin") end
  end

  child second do
    start: fn -> the_worker("twin") end
  end
end

supervisor Narcissus do
  child image do
    start: fn -> Process.self() end
  end
end

supervisor Pool do
  strategy: simple_one_for_one
  child worker do
    start: fn -> the_worker("pooled") end
  end
end

fn main() do
  spawn(Twins)
  println("${Process.whereis("twin")}")
  spawn(Narcissus)
  let pool = spawn(Pool)
  let worker = Supervisor.start_child(pool)
  println("${Process.alive(worker)}")
  println("${Supervisor.start_child(pool)}")
  println("${Supervisor.count(pool)} ${Process.alive(worker)}")
  Process.exit(pool, "shutdown")
  Process.monitor(pool)
  receive do
    (:down, _, _, reason) -> println(reason)
  end
  println("${Process.alive(worker)}")
end
