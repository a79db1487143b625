# A sleeping process does not block other processes or consume its messages.
actor slow() do
  Timer.sleep(50)
  println("slow")
end

actor fast() do
  println("fast")
end

actor sleeper() do
  Timer.sleep(20)
  receive do
    text -> println(text)
  end
end

fn main() do
  let pid = spawn(sleeper)
  Process.monitor(pid)
  send(pid, "kept")
  spawn(fast)
  Timer.sleep(0)
  Timer.sleep(-5)
  receive do
    (:down, _, _, _) -> Process.monitor(spawn(slow))
  end
  receive do
    (:down, _, _, _) -> println("awake")
  end
end
