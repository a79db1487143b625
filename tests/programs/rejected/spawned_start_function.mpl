# The process that runs a start function is not the process that the function returns.
actor worker(n :: Int) do
  receive do
    k -> println("${k + n}")
  end
end

fn start_worker(n :: Int) -> Pid<Int> = spawn(worker, n)

fn launch() -> Pid<Int> = spawn(start_worker, 1)

supervisor Workers do
  child one do
    start: fn -> spawn(start_worker, 1) end
  end
end

fn main() do
  send(spawn(start_worker, 1), 2)
  send(spawn_link(start_worker, 1), 2)
  send(Node.spawn("shop@localhost:4370", start_worker, 1), 2)
  send(spawn(fn -> spawn(worker, 1) end), 2)
  let start = fn n -> spawn(worker, n) end
  send(spawn(start, 1), 2)
  Process.monitor(spawn(start_worker, 1))
  send(spawn(fn -> receive do n -> spawn(worker, n) end end), 2)
end
