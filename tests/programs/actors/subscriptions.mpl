# `Group.subscribe` on one node.

type Event do
  Joined(Pid<Int>)
  Left(Pid<Int>)
  Done
end

fn online() -> Group<Int> = Group.of("online")

actor user() do
  receive do
    0 -> ()
  end
end

fn spin(n :: Int) -> Event = spin(1 - n)

actor faulty(convert :: Fun(Pid<Int>) -> Event) do
  Process.trap_exit(true)
  Group.subscribe(online(), convert, Left)
  receive do
    Done -> ()
  end
end

fn main() do
  let (ann, bob) = (spawn(user), spawn(user))
  let names = %{ann => "ann", bob => "bob"}
  let show = fn count ->
    for _ in 0..count do
      receive do
        Joined(pid) -> println("${names.get(pid)} joined")
        Left(pid) -> println("${names.get(pid)} left")
        Done -> println("done")
      end
    end
  end
  Group.join(online(), ann)

  # A function that never returns delays no other subscriber, and one that panics crashes its own.
  let stuck = spawn(faulty, fn _ -> spin(0) end)
  Process.monitor(spawn(faulty, fn _ -> panic("no name") end), Done)
  show(1)

  # Repeated calls add no events, and a full mailbox drops none.
  Process.limit(Process.self(), 1)
  for _ in 0..2 do
    Group.subscribe(online(), Joined, Left)
    Group.join(online(), bob)
  end
  Group.leave(online(), ann)
  Group.leave(online(), ann)
  Group.join(online(), ann)
  send(bob, 0)
  show(5)

  # A new subscription does not see the unread events of the old one.
  Group.leave(online(), ann)
  Group.join(online(), ann)
  show(1)
  Group.unsubscribe(online())
  Group.subscribe(online(), Joined, Left)
  send(ann, 0)
  show(2)
  send(stuck, Done)
end
