# An actor is an ordinary value: it can be bound, passed, chosen and captured.
actor adds(to :: Pid, n :: Int) do
  tell(to, n + 1)
end

actor doubles(to :: Pid, n :: Int) do
  tell(to, n * 2)
end

actor forwards(to :: Pid) do
  receive do
    n -> tell(to, n)
  end
end

fn tell(to :: Pid, n :: Int) do
  send(to, n)
end

fn start(f, to :: Pid, n :: Int) do
  spawn(f, to, n)
end

fn main() do
  let me = self()
  let named = adds
  let chosen = if 1 > 2 do
    adds
  else
    doubles
  end
  let later = fn n -> spawn(named, me, n) end
  spawn(named, me, 1)
  start(chosen, me, 10)
  start(adds, me, 100)
  later(1000)
  for each in [adds, doubles] do
    spawn(each, me, 10000)
  end
  let answers = for _ in 0..6 do
    receive do
      n -> n
    end
  end
  println("${List.reduce(answers, 0, fn sum, n -> sum + n end)}")
  # Calling the value spawns the actor, so it does not read the caller's mailbox.
  for pid in List.map([me], forwards) do
    send(pid, 7)
  end
  receive do
    n -> println("${n + 0}")
  end
end
