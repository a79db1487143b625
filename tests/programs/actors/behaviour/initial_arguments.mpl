actor adder(a, b) do
  println("${a + b}")
end

actor starts_with(init :: Int) do
  receive do
    msg -> println("${init + msg}")
  end
end

fn shown(label :: String, value) do
  println(label)
  value
end

actor three(a :: Int, b :: String, c :: List<Int>) do
  println("${a} ${b} ${c}")
end

fn main() do
  wait_for_exit(spawn(adder, 30, 12))
  let pid = spawn(starts_with, 10)
  send(pid, 5)
  wait_for_exit(pid)
  # The spawner evaluates the arguments left to right, before the process exists.
  spawn(three, shown("first", 1), shown("second", "two"), shown("third", [3]))
  println("spawned")
end

fn wait_for_exit(pid :: Pid) do
  while Process.alive(pid) do
    Timer.sleep(1)
  end
end
