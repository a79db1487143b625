# Delayed messages arrive in deadline order. The `msg` argument is evaluated immediately.
actor collector(left :: Int) do
  if left > 0 do
    receive do
      text -> println(text)
    end
    collector(left - 1)
  end
end

fn shown(text :: String) -> String do
  println("evaluated: ${text}")
  text
end

fn main() do
  let pid = spawn(collector, 4)
  # The later timers overtake this one, however long the OS process stalls between two lines.
  Timer.send_after(pid, 3_600_000, shown("never"))
  Timer.send_after(pid, -10, shown("first"))
  Timer.send_after(pid, 1, shown("second"))
  Timer.send_after(pid, 20, shown("third"))
  Timer.send_after(pid, 21, "fourth, after main has returned")
  Timer.send_after(Process.whereis("nobody"), 1, "lost")
  println("main ends")
end
