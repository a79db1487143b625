# An actor can be one function for each state. A transition uses no stack.
type Door do
  Open
  Close
  Count(Pid<Int>)
end

fn closed(n :: Int) do
  receive do
    Open -> opened(n + 1)
    Count(reply) -> send(reply, n)
  end
end

fn opened(n :: Int) do
  receive do
    Close -> closed(n + 1)
    after 60000 -> closed(n)
  end
end

fn next() = receive do
  message -> message
end

fn total(left :: Int, sum) = if left == 0 do
  sum
else
  total(left - 1, sum + next())
end

fn main() do
  let door = spawn(closed, 0)
  for _ in 0..3 do
    send(door, Open)
    send(door, Close)
  end
  send(door, Count(self()))
  println("transitions: ${next() + 0}")

  # One generic function serves processes with different message types.
  let floats = Job.async(fn do
    send(self(), 1.5)
    send(self(), 2.0)
    total(2, 0.0)
  end)
  send(self(), 4)
  println("${Job.await(floats)} ${total(1, 1)}")

  fn ping(n :: Int) = receive do
    "ping" -> pong(n + 1)
    _ -> println("local functions: ${n}")
  end
  fn pong(n :: Int) = receive do
    "pong" -> ping(n + 1)
  end
  let player = spawn(ping, 0)
  for text in ["ping", "pong", "stop"] do
    send(player, text)
  end
  Process.monitor(player, 0)
  next()
  ()
end
