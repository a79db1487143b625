# one_for_all stops all children in reverse and restarts them. rest_for_one restarts later ones.
actor worker(name :: String) do
  receive do
    :crash -> panic("${name} crashes")
    :stop -> ()
  end

  terminate do
    say("${name} down")
  end
end

fn say(text :: String) do
  send(Process.whereis("boss"), text)
end

fn begin(name :: String) -> Pid do
  let pid = spawn(worker, name)
  Process.register(name, pid)
  say("${name} up")
  pid
end

supervisor All do
  strategy: one_for_all
  child a do
    start: fn -> begin("a") end
  end

  child b do
    start: fn -> begin("b") end
    restart: temporary
  end

  child c do
    start: fn -> begin("c") end
    restart: transient
  end
end

supervisor Rest do
  strategy: rest_for_one
  child a do
    start: fn -> begin("a") end
  end

  child b do
    start: fn -> begin("b") end
  end

  child c do
    start: fn -> begin("c") end
  end
end

fn main() do
  Process.register("boss", self())
  let hear = fn count ->
    for _ in 0..count do
      receive do
        (:down, _, _, reason) -> println("supervisor: ${reason}")
        line -> println(line)
      end
    end
  end
  let all = spawn(All)
  hear(3)
  println("-- c ends well")
  send(Process.whereis("c"), :stop)
  hear(1)
  println("-- a crashes")
  send(Process.whereis("a"), :crash)
  hear(4)
  println("-- shutdown")
  Process.monitor(all)
  Process.exit(all, "shutdown")
  hear(3)
  println("-- rest_for_one")
  let rest = spawn(Rest)
  hear(3)
  println("-- b crashes")
  send(Process.whereis("b"), :crash)
  hear(4)
  println("-- c ends")
  send(Process.whereis("c"), :stop)
  hear(2)
  Process.monitor(rest)
  Process.exit(rest, "enough")
  hear(4)
end
