# Two actors exchange messages while `main` waits for the rally to finish.
#
# Run it:
#
#   ./scripts/meshc run samples/ping_pong.mpl
#
# Output:
#
#   ping 1
#   pong 2
#   ping 3
#   pong 4
#   ping 5
#   The rally was 5 strokes long.

# Each player is a separate process with its own mailbox. The tail call makes the actor loop and
# receive the next message.
actor player(word :: String, umpire :: Pid) do
  receive do
    (opponent, stroke, last) -> strike(self(), word, umpire, opponent, stroke, last)
  end
  player(word, umpire)
end

fn strike(me :: Pid, word, umpire :: Pid, opponent :: Pid, stroke :: Int, last :: Int) do
  println("${word} ${stroke}")
  if stroke < last do
    send(opponent, (me, stroke + 1, last))
  else
    send(umpire, stroke)
  end
end

fn main() do
  let ping = spawn(player, "ping", self())
  let pong = spawn(player, "pong", self())
  send(ping, (pong, 1, 5))
  receive do
    strokes -> println("The rally was ${strokes} strokes long.")
  end
  # The players are still blocked in `receive`, but idle actors do not keep a program running.
end
