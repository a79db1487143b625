# Calls that last about as long as the dispatcher's wait, while timer signals arrive constantly.

@python("time.sleep") fn sleep(seconds :: Float)

actor busy(n :: Int) do
  busy(n + 1)
end

actor caller(boss :: Pid<String>) do
  for n in 0..60 do
    sleep(0.00015 + 0.000001 * Int.to_float(n % 100))
  end
  send(boss, "done")
end

fn main() do
  spawn(busy, 0)
  for _ in 0..2 do
    spawn(caller, self())
  end
  for _ in 0..2 do
    receive do
      text -> println(text)
    end
  end
  exit(0)
end
