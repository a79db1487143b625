# Supervisors that are started on another node through `Node.call` or `Node.spawn_link`.
# Without arguments, this program hosts the supervisors.
actor worker(name :: String) do
  Process.register(name, self())
  println("${name} runs")
  receive do
    :never -> ()
  end

  terminate do
    println("${name} stops")
  end
end

supervisor Linked do
  child worker do
    start: fn -> spawn(worker, "linked") end
  end
end

supervisor Later do
  child worker do
    start: fn -> spawn(worker, "linked later") end
  end
end

supervisor Free do
  child worker do
    start: fn -> spawn(worker, "free") end
  end
end

supervisor Named(name :: String) do
  child worker do
    start: fn -> spawn(worker, name) end
  end
end

fn start_linked() -> Pid = Process.spawn_link(Linked)

fn start_later() -> Pid = spawn(Later)

fn start_free() -> Pid = spawn(Free)

actor owner(host :: String) do
  Node.start("owner@127.0.0.1:0", "fleets")
  case Node.call(host, start_linked) do
    Ok(fleet) -> println("${Supervisor.count(fleet)} child")
    Err(why) -> println(why)
  end
  case Node.call(host, start_later) do
    Ok(fleet) -> link(fleet)
    Err(why) -> println(why)
  end
  case Node.call(host, start_free) do
    Ok(fleet) -> println("${Supervisor.count(fleet)} free child")
    Err(why) -> println(why)
  end
  println("${Supervisor.count(Node.spawn_link(host, Named, "named"))} named child")
  receive do
    :never -> ()
  end
end

fn main() do
  case Env.args() do
    [] -> Node.start("host@127.0.0.1:0", "fleets")
    host :: _ -> start(host)
  end
  println(Node.self())
  let _ = IO.read_line()
  println("free: ${Process.alive(Process.whereis("free"))}")
end

fn start(host :: String) -> Int do
  spawn(owner, host)
  0
end
