# Processes that wait for the values of a channel.

let forever = 9223372036854775807

fn await_status(pid :: Pid, status :: String) do
  while Process.info(pid).get("status") != status do
    Timer.sleep(1)
  end
end

fn receiver(channel :: Channel<Int>, name :: String) -> Pid do
  let pid = spawn(fn -> println("${name}: ${Channel.recv(channel, forever)}") end)
  await_status(pid, "waiting")
  pid
end

fn main() do
  let channel = Channel.bounded(8, :reject_newest)?
  let receivers = List.map(["first", "second", "third"], fn name -> receiver(channel, name) end)
  for n in 1..4 do
    Channel.try_send(channel, n)?
  end
  let late = Channel.recv(channel, 0)
  await_status(receivers.last(), "ended")
  println("a late poll: ${late}")

  # The value wakes a receiver that has been killed, and has not run since.
  let victim = receiver(channel, "victim")
  let heir = receiver(channel, "heir")
  Process.exit(victim, "kill")
  Channel.try_send(channel, 4)?
  await_status(heir, "ended")

  println("timed out: ${Channel.recv(channel, 1000000)}")
  Channel.try_send(channel, 5)?
  println("afterwards: ${Channel.recv(channel, 0)}")

  # A message neither wakes a receiver nor is lost.
  send(self(), "kept")
  Timer.apply_after(1, fn -> Channel.try_send(channel, 6) end)
  println("later: ${Channel.recv(channel, forever)}")
  receive do
    text -> println(text)
  end

  spawn(fn -> println("after main: ${Channel.recv(channel, 20000000)}") end)
  Ok(())
end
