# Bug: A page applies a diff that has overtaken its snapshot, and the snapshot then undoes the diff.
# Fault: A delay of the channel that relays the snapshot, while a user leaves.
# Fix: Keep the diffs until the snapshot has arrived, and apply them afterwards.
# Symptom: "no page shows a user after the user's departure" is violated
# Source: https://github.com/phoenixframework/phoenix/issues/2255

import Harness

let fixed = false

type Request do
  Enter(Int)
  Leave(Int)
  Fetch(Pid<List<Int>>)
end

type Update do
  Snapshot(List<Int>)
  Entered(Int)
  Departed(Int)
  Dismiss
end

fn rooms() -> Group<Request> = Group.of("rooms")

fn pages() -> Group<Update> = Group.of("pages")

fn without(users :: List<Int>, user :: Int) = users.filter(fn other -> other != user end)

fn room(users :: List<Int>) do
  receive do
    Enter(user) ->
      Group.publish(pages(), Entered(user))
      room(users.append(user))
    Leave(user) ->
      if users.contains(user) do
        Group.publish(pages(), Departed(user))
      end
      room(without(users, user))
    Fetch(reply) ->
      send(reply, users)
      room(users)
  end
end

# The snapshot passes through the channel, whereas the diffs reach the page directly.
fn channel(page :: Pid<Update>) do
  Group.publish(rooms(), Fetch(self()))
  receive do
    users -> send(page, Snapshot(users))
    after 5000 -> ()
  end
end

# Only the invariant uses `departed`. Each visit has a new ID, so a user never returns.
fn show(users :: List<Int>, departed :: List<Int>) do
  for user in users when departed.contains(user) do
    Sim.note("ghost", "${user}")
  end
  receive do
    Snapshot(all) -> show(all, departed)
    Entered(user) -> show(users.append(user).uniq(), departed)
    Departed(user) -> show(without(users, user), departed.append(user))
    Dismiss -> Sim.note("shown", "${users.length()}")
  end
end

fn page() do
  Group.join(pages(), self())
  spawn(channel, self())
  Timer.send_after(self(), 2000, Dismiss)
  if fixed do
    receive do
      Snapshot(users) -> show(users, [])
      Dismiss -> ()
    end
  else
    show([], [])
  end
end

fn visitor() do
  let user = Random.int(0..1000000000)
  Group.publish(rooms(), Enter(user))
  spawn(page)
  Timer.sleep(Random.int(100..1000))
  Group.publish(rooms(), Leave(user))
  Timer.sleep(Random.int(0..400))
  visitor()
end

fn run(hosts_room :: Bool) do
  Node.start_from_env().unwrap()
  if hosts_room do
    Group.join(rooms(), spawn(room, []))
  end
  spawn(visitor)
end

test("a page does not show a user who has left") do
  Sim.run(fn ->
    for name in Harness.machines() do
      Sim.start(name, fn -> run(name == "a") end)
    end
    Timer.sleep(3000)
    Sim.always("no page shows a user after the user's departure", fn ->
      Sim.history("ghost") == []
    end)
    Sim.chaos(20000)
    let count = Sim.history("shown").length()
    Sim.eventually("more pages", 60000, fn -> Sim.history("shown").length() > count end)
  end)
end
