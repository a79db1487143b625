# Each supervisor that gives up logs an error, and the link to `main` exits the program.
actor worker() do
  receive do
    :crash -> panic("boom")
  end
end

supervisor Inner do
  max_restarts: 0
  child worker do
    start: fn -> spawn(worker) end
  end
end

supervisor Top do
  max_restarts: 0
  child inner do
    start: fn -> spawn(Inner) end
  end
end

fn main() do
  let inner = Supervisor.child(spawn_link(Top), "inner")
  println("started")
  send(Supervisor.child(inner, "worker"), :crash)
  receive do
    :never -> println("still running")
  end
end
