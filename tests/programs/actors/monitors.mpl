# Each monitor delivers one message. Demonitoring flushes a message that has already arrived.
actor short_lived() do
  receive do
    _ -> ()
  end
end

fn main() do
  let pid = spawn(short_lived)
  let first = Process.monitor(pid)
  let second = Process.monitor(pid)
  println("${first == second} ${first > 0}")
  println("${Process.demonitor(first)} ${Process.demonitor(first)} ${Process.demonitor(-1)}")
  send(pid, :go)
  receive do
    (:down, ref, who, reason) -> println("${ref == second} ${who == pid} ${reason}")
  end
  receive do
    (:down, _, _, _) -> println("not reached")
    after 0 -> println("one message")
  end

  let other = spawn(short_lived)
  let third = Process.monitor(other)
  send(other, :go)
  while Process.alive(other) do
    Timer.sleep(1)
  end
  send(self(), :kept)
  # The process has exited, and the DOWN message is in the mailbox.
  println("${Process.alive(other)} ${Process.demonitor(third)}")
  receive do
    :kept -> println("kept")
  end
  receive do
    (:down, _, _, _) -> println("not reached")
    after 0 -> println("taken back")
  end
end
