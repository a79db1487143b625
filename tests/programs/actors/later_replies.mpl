# Call handlers that reply later.

service Inbox<T> do
  fn init() -> (List<T>, List<Pid<T>>) = ([], [])

  call Pop() :: T do |(items, waiting), reply|
    case items do
      first :: rest -> do
        send(reply, first)
        (rest, waiting)
      end
      [] -> ([], waiting.append(reply))
    end
  end

  cast Push(item :: T) do |(items, waiting)|
    case waiting.filter(Process.alive) do
      first :: rest -> do
        send(first, item)
        (items, rest)
      end
      [] -> (items.append(item), [])
    end
  end
end

service Holder do
  fn init() -> List<Pid<Int>> = []

  call Hold() :: Int do |held, reply|
    held.append(reply)
  end

  call Twice(n :: Int) :: Int do |held, reply|
    send(reply, n)
    send(reply, n + 1)
    Timer.sleep(1)
    held
  end

  call Delayed(n :: Int) :: Int do |held, reply|
    Timer.send_after(reply, 1, n)
    held
  end

  call Delegate() :: Int do |held, reply|
    spawn(fn do
      Process.link(reply)
      Process.exit(Process.self(), "worker failed")
    end)
    held
  end

  call Held() :: List<Pid<Int>> do |held|
    ([], held)
  end

  call Echo(n :: Int) :: Int do |held|
    (held, n)
  end
end

fn next_address(holder) do
  case Holder.held(holder) do
    [reply] -> reply
    _ -> do
      Timer.sleep(1)
      next_address(holder)
    end
  end
end

fn await_exit(pid) do
  if Process.alive(pid) do
    Timer.sleep(1)
    await_exit(pid)
  end
end

fn main() do
  let words = Inbox.start()
  let numbers = Inbox.start()
  let waiter = Job.async(fn -> Inbox.pop(words) end)
  Inbox.push(numbers, 1)
  Inbox.push(words, "first")
  println("#{Job.await(waiter)} #{Inbox.pop(numbers)}")

  println("a waiter that has timed out is skipped")
  println("#{Service.attempt(fn -> Inbox.pop(words, timeout: 1) end)}")
  Inbox.push(words, "second")
  println(Inbox.pop(words, timeout: :infinity))

  println("only the first reply counts")
  let holder = Holder.start()
  println("#{Holder.twice(holder, 10)} #{Holder.echo(holder, 20)} #{Holder.delayed(holder, 30)}")

  println("a late reply reaches no other call")
  println("#{Service.attempt(fn -> Holder.hold(holder, timeout: 1) end)}")
  let late = next_address(holder)
  spawn(fn do
    let current = next_address(holder)
    send(late, 1)
    send(current, 2)
  end)
  println("#{Holder.hold(holder)}")

  println("the address is not listed, and exits with its caller")
  for timed in [false, true] do
    let caller = spawn(fn ->
      if timed do
        Holder.hold(holder, timeout: :infinity)
      else
        Holder.hold(holder)
      end
    end)
    let reply = next_address(holder)
    println("#{Process.alive(reply)} #{Process.list().contains(reply)}")
    Process.exit(caller, "shutdown")
    await_exit(caller)
    println("#{Process.alive(reply)}")
  end

  println("a linked worker fails the call")
  println("#{Service.attempt(fn -> Holder.delegate(holder) end)}")

  println("a group delivers one message")
  let group :: Group<Int> = Group.of("news")
  let listener = Job.async(fn -> Holder.hold(holder) end)
  let member = next_address(holder)
  println("#{Service.attempt(fn -> Service.stop(member) end)}")
  Group.join(group, member)
  Group.publish(group, 5)
  println("#{Job.await(listener)} #{Group.local(group)}")

  println("the service stops with an address")
  let stopped = Job.async(fn -> Service.attempt(fn -> Holder.hold(holder) end) end)
  let held = next_address(holder)
  Service.stop(holder)
  println("#{Job.await(stopped)} #{Process.alive(held)}")
  println("#{Service.attempt(fn -> Holder.hold(holder) end)}")
end
