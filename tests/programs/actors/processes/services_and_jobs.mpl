# Introspection of idle and busy services, supervisors and jobs.
service Till do
  fn init() do
    0
  end

  call Peek() do |cash|
    (cash, cash)
  end

  call Count(boss :: Pid) do |cash|
    send(boss, :counting)
    Timer.sleep(100000)
    (cash, cash)
  end
end

supervisor Shop do
  child till do
    start: fn -> Till.start() end
  end
end

fn show(pid :: Pid) do
  let info = Process.info(pid)
  let keys = ["status", "links", "watchers", "function", "line"]
  println(String.join(List.map(keys, fn key -> "${key}: ${Map.get(info, key)}" end), ", "))
end

fn main() do
  let till = Till.start()
  let shop = spawn(Shop)
  let _ = [Till.peek(till), Till.peek(Supervisor.child(shop, "till"))]  # idle after replying
  show(till)
  show(shop)
  show(Supervisor.child(shop, "till"))
  let me = self()
  let job = Job.async(fn -> Till.count(till, me) end)
  receive do
    :counting -> ()
  end
  show(till)
  show(job)
  show(me)
  # Inside a comprehension, the current function is still reported as main.
  let lines = for key in ["function", "line"] do
    Map.get(Process.info(me), key)
  end
  println("${lines}")
  Process.exit(job, "kill")
  Process.exit(till, "kill")
end
