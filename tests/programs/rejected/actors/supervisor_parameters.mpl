actor worker(size :: Int) do
  println("${size}")
end

supervisor Shop(size) do
  child worker do
    start: fn -> spawn(worker, size) end
  end
end

supervisor Pool do
  strategy: simple_one_for_one
  child worker do
    start: fn size -> spawn(worker, size) end
  end
end

fn main() do
  spawn(Shop)
  spawn_link(Shop, "eight")
  Node.spawn("shop@localhost:4370", Shop, 1.5)
  Supervisor.start_child(spawn(Pool), fn -> 42 end)
  let _ = Node.call("shop@localhost:4370", Shop, 1)
end
