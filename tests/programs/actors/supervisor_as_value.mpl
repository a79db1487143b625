# Calling a supervisor through a function value spawns it, as for an actor.
actor worker() do
  receive do
    _ -> ()
  end
end

supervisor Workers do
  child one do
    start: fn -> spawn(worker) end
  end

  child two do
    start: fn -> spawn(worker) end
  end
end

supervisor Root do
  child workers do
    start: Workers
  end
end

fn started(start) = start()

fn main() do
  println("${Supervisor.count(spawn(Root))}")
  println("${Supervisor.count(started(Workers))}")
  let value = Workers
  println("${Supervisor.count(spawn(value))}")
end
