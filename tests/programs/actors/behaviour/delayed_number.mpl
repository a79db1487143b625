# A delayed message wakes a `receive` that has a longer timeout.
actor waiter() do
  let got = receive do
    n -> n + 0
    after 3_600_000 -> 0
  end
  println("${got}")
end

fn main() do
  let pid = spawn(waiter)
  Process.monitor(pid)
  Timer.send_after(pid, 5, 99)
  receive do
    (:down, _, _, _) -> println("main ends")
  end
end
