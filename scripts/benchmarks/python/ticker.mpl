# Prints the longest duration (ms) of a 5 ms timer while 1,000 actors call blocking Python code.

@python("time.sleep") fn sleep(seconds :: Float)

@python("time.perf_counter", :here) fn now() -> Float

actor sleeper(boss :: Pid, rounds :: Int) do
  for _ in 0..rounds do
    sleep(0.05)
  end
  send(boss, 0.0)
end

actor ticker(boss :: Pid, last :: Float, longest :: Float, left :: Int) do
  Timer.sleep(5)
  let at = now()
  let longest = Math.max(longest, at - last)
  if left == 0 do
    send(boss, longest)
  else
    ticker(boss, at, longest, left - 1)
  end
end

fn main() do
  spawn(ticker, self(), now(), 0.0, 300)
  for _ in 0..1000 do
    spawn(sleeper, self(), 20)
  end
  for _ in 0..1001 do
    receive do
      longest -> if longest > 0.0 do
        println((longest * 1000.0).format(0))
      end
    end
  end
end
