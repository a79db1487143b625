# `exit` in an actor stops all actors. Their `terminate` clauses run but no other code does, and the
# first exit status wins.
actor ticker(n :: Int) do
  println("tick ${n}")
  if n == 3 do
    exit(7)
  end
  Timer.sleep(1)
  ticker(n + 1)
  terminate do
    println("the ticker is closed")
  end
end

actor idle() do
  receive do
    _ -> println("not reached")
  end

  terminate do
    println("idle is closed")
    exit(9)
  end
end

actor busy(n :: Int) do
  busy(n + 1)
end

fn main() do
  spawn(idle)
  spawn(busy, 0)
  spawn(ticker, 1)
  Process.trap_exit(true)
  receive do
    _ -> println("not reached")
  end
end
