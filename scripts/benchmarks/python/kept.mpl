# Prints the cost of a process's dedicated thread (KB and µs), and the actual duration of a
# 1 ms timer (ms), first alone and then next to a CPU-bound thread.

@python("fractions.Fraction") type Fraction

@python("fractions.Fraction") fn fraction(text :: String) -> Fraction

@python("time.perf_counter", :here) fn now() -> Float

@python("by_hand.resident", :here) fn resident() -> Int

@python("by_hand.compute") fn compute()

@python("by_hand.stop", :here) fn stop()

actor keeper(boss :: Pid) do
  let half = fraction("1/2")
  send(boss, 1)
  receive do
    _ -> println("${half}")
  end
end

actor thinker() do
  compute()
end

fn wake_up() -> Float do
  let start = now()
  for _ in 0..50 do
    Timer.sleep(1)
  end
  (now() - start) * 20.0
end

fn main() do
  let alone = wake_up()
  let before = resident()
  let start = now()
  for _ in 0..500 do
    spawn(keeper, self())
  end
  for _ in 0..500 do
    receive do
      _ -> ()
    end
  end
  let time = (now() - start) * 2000.0
  let memory = (resident() - before) / 500
  spawn(thinker)
  Timer.sleep(5)
  let beside = wake_up()
  stop()
  println("${memory} ${time.format(0)} ${alone.format(1)} ${beside.format(1)}")
end
