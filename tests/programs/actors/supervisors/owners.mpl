# A supervisor that is linked to its starter exits when the starter does, for any exit reason. It
# stops its children first.
actor worker(boss :: Pid) do
  send(boss, ("runs", self()))
  receive do
    :never -> ()
  end

  terminate do
    send(boss, ("stopped", self()))
  end
end

fn boss() -> Pid = Process.whereis("boss")

supervisor Fleet do
  child worker do
    start: fn -> spawn(worker, boss()) end
  end
end

actor owner(how :: String) do
  let fleet = case how do
    "linked later" -> spawn(Fleet)
    "as a value" -> start_value(Fleet)
    _ -> Process.spawn_link(Fleet)
  end
  if how == "linked later" do
    link(fleet)
  end
  send(boss(), ("started", fleet))
  receive do
    :end -> ()
  end
  if how != "normal" do
    panic(how)
  end
end

fn start_value(start) -> Pid = Process.spawn_link(start)

actor stranger(fleet :: Pid) do
  link(fleet)
  panic("stranger")
end

actor watch(how :: String) do
  Process.register("boss", self())
  let owner = spawn(owner, how)
  let worker = receive do
    ("runs", pid) -> pid
  end
  let fleet = receive do
    ("started", pid) -> pid
  end
  Process.monitor(spawn(stranger, fleet))
  receive do
    (:down, _, _, reason) -> println("${how}: ${reason}, ${Supervisor.count(fleet)}")
  end
  Process.monitor(fleet)
  send(owner, :end)
  receive do
    ("stopped", pid) -> println("the worker stops: ${pid == worker}")
  end
  receive do
    (:down, _, pid, reason) -> println("the supervisor has ended: ${pid == fleet}, ${reason}")
  end
end

fn main() do
  for how in ["a panic", "linked later", "as a value", "normal"] do
    Process.monitor(spawn(watch, how))
    receive do
      (:down, _, _, _) -> ()
    end
  end
end
