# A singleton in a program that is not a node: restarts, failed starts and the order of shutdown.
service Desk do
  fn init(label :: String) = label

  terminate do |label|
    println("${label} stops")
  end
end

fn desk(text :: String) -> Name<Desk> = Name.of(text)

supervisor App do
  child first do
    start: fn -> Desk.start("first") end
  end

  child second do
    start: fn -> Singleton.start(desk("second"), fn -> Desk.start("second") end) end
  end

  child third do
    start: fn -> Desk.start("third") end
  end
end

fn main() do
  spawn(App)
  let old = Singleton.get(desk("second"))
  Service.stop(old)
  println("restarted: ${Singleton.get(desk("second")) != old}")
  println("${Service.attempt(fn -> Singleton.get(desk("missing"), 5) end)}")
  for start in [fn -> panic("no desk") end, fn -> old end] do
    Process.monitor(supervise(desk("broken"), start))
    receive do
      (:down, _, _, reason) -> println(reason.split(",")[0])
    end
  end
  println("${Job.await(Job.async(fn -> Singleton.start(desk("\n"), fn -> old end) end))}")
  println("${Job.await(Job.async(fn -> Singleton.start(desk("alone"), fn -> old end) end))}")
  spawn(Once)
end

supervisor Once do
  child once do
    restart: transient
    start: fn -> Singleton.start(desk("once"), fn -> Desk.start("once") end) end
  end
end

supervisor Singletons do
  strategy: simple_one_for_one
  max_restarts: 0
  child singleton do
    restart: permanent
  end
end

fn supervise(name, start) do
  Supervisor.start_child(spawn(Singletons), fn -> Singleton.start(name, start) end)
end
