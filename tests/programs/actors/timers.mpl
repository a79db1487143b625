# Repeating timers and timer cancellation.
service Clock do
  fn init() do
    Timer.send_every(self(), 1, "tick")
    0
  end

  call Ticks() :: Int do |n|
    (n, n)
  end

  receive do |n|
    "tick" -> n + 1
  end
end

fn wait_for(clock, count :: Int) do
  if Clock.ticks(clock) < count do
    Timer.sleep(1)
    wait_for(clock, count)
  end
end

fn main() do
  let clock = Clock.start()
  wait_for(clock, 5)
  println("five ticks")

  let late = Timer.start(self(), 60000, "late")
  println("${Timer.cancel(late)} ${Timer.cancel(late)}")
  let soon = Timer.start(self(), 1, "soon")
  receive do
    text -> println(text)
  end
  println("${Timer.cancel(soon)}")

  let often = Timer.send_every(self(), 1, "often")
  for _ in 0..2 do
    receive do
      text -> println(text)
    end
  end
  println("${Timer.cancel(often)} ${Timer.cancel(often)}")

  # A repeating timer stops when its receiver exits, and no longer keeps the program alive.
  Process.exit(clock, "kill")
end
