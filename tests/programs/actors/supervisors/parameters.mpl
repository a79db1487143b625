# Children keep their arguments across restarts: static, nested and dynamic.
actor worker(label, boss :: Pid) do
  send(boss, "${label}")
  receive do
    :stop -> ()
  end
end

fn label() = "a function that the parameter shadows"

supervisor Inner(label, me :: Pid, _) do
  child worker do
    start: fn -> spawn(worker, label, me) end
  end
end

fn size() = 0

supervisor Outer(size :: Int, boss :: Pid) do
  child inner do
    start: fn -> spawn(Inner, size + 1, boss, ()) end
  end
end

fn start(boss :: Pid) = spawn_link(Outer, 1, boss)

supervisor Pool do
  strategy: simple_one_for_one
  child worker do
    restart: permanent
  end
end

fn main() do
  let boss = self()
  fn show_next() do
    receive do
      line -> println(line)
    end
  end
  let inner = Supervisor.child(start(boss), "inner")
  show_next()
  send(Supervisor.child(inner, "worker"), :stop)
  show_next()
  let as_value = Inner
  println("${Supervisor.count(spawn(as_value, "value", boss, 0))}")
  show_next()
  Node.start("here@127.0.0.1:0", "parameters")
  println("${Supervisor.count(Node.spawn_link(Node.self(), Inner, "node", boss, 0))}")
  show_next()
  let pool = spawn(Pool)
  let children = for name in ["ann", "bob"] do
    let child = Supervisor.start_child(pool, fn -> spawn(worker, name, boss) end)
    show_next()
    child
  end
  for child in children do
    send(child, :stop)
    show_next()
  end
  println("${Process.alive(Supervisor.start_child(pool))} ${Supervisor.count(pool)}")
  exit(0)
end
