# Only system patterns and `_` match a system message in a typed mailbox.

type Command do
  Status
  Delete
end

# The process does not exist, so the `:down` message arrives immediately.
fn notify() do
  Process.monitor(Process.whereis("absent"))
end

fn unread() = Map.get(Process.info(Process.self()), "mailbox")

actor catch_all() do
  notify()
  send(self(), Status)
  receive do
    command -> case command do
      Status -> println("catch-all: status, ${unread()} unread")
      Delete -> println("catch-all: delete")
    end
  end
end

actor constructors() do
  notify()
  send(self(), Status)
  receive do
    Status -> println("constructors: ${unread()} unread")
  end
end

actor before_switch() do
  notify()
  send(self(), 1)
  receive do
    _ as n -> println("as: ${n + 1}")
  end
  after_switch()
end

actor after_switch() do
  receive do
    (:down, _, _, _) as message -> println("kept: ${Tuple.nth(message, 3)}")
  end
end

actor later_arms() do
  notify()
  receive do
    n -> println("${n + 1}")
    (:down, _, _, reason) -> println("later arm: ${reason}")
  end
  notify()
  receive do
    n when n != 0 -> println("${n + 1}")
    _ -> println("wildcard")
  end
end

actor tuples() do
  notify()
  send(self(), (:down, 1, 2, 3))
  receive do
    (:exit, _, reason) -> println(reason)
    (tag, a, b, c) -> println("tuple: ${tag} ${a + b + c}")
  end
end

actor lookalikes() do
  send(self(), (:nodedown, 1))
  send(self(), (:nodeup, 2))
  for _ in 0..2 do
    receive do
      (:nodedown, name) -> println(String.to_upper(name))
      (:nodeup, _) -> println("lookalike: nothing bound")
      (_, n) -> println("lookalike: ${n + 1}")
    end
  end
end

actor alternatives() do
  notify()
  send(self(), Delete)
  for _ in 0..2 do
    receive do
      (:down, _, _, _) | Delete -> println("either")
    end
  end
  Process.trap_exit(true)
  link(Process.whereis("absent"))
  receive do
    (:down, _, _, text) | (:exit, _, text) | (:nodedown | :nodeup, text) -> println(text)
  end
end

actor collector(items) do
  notify()
  receive do
    item -> collector(item :: items)
    after 0 -> println("generic: ${items}")
  end
end

actor printer() do
  notify()
  receive do
    message -> println("unconstrained: ${String.contains("${message}", "noproc")}")
  end
end

service Total do
  fn init() do
    notify()
    0
  end

  call Get() :: Int do |total|
    (total, total)
  end

  receive do |total|
    n -> total + n
  end
end

fn main() do
  let wait = fn (pid :: Pid) do
    Process.monitor(pid)
    receive do
      (:down, _, _, "normal") -> ()
    end
  end
  wait(spawn(catch_all))
  wait(spawn(constructors))
  wait(spawn(before_switch))
  wait(spawn(later_arms))
  wait(spawn(tuples))
  wait(spawn(lookalikes))
  wait(spawn(alternatives))
  wait(spawn(collector, [1]))
  wait(spawn(printer))

  let total = Total.start()
  send(total, 5)
  println("service: ${Total.get(total)}")

  notify()
  receive do
    (_, _, _, reason) -> println("untyped: ${reason}")
  end
  wait(spawn(fn do
    notify()
    receive do
      message -> println("printed: ${String.contains("${message}", "noproc")}")
    end
  end))
  wait(spawn(fn do
    let next = fn do
      receive do
        message -> message
      end
    end
    notify()
    send(self(), 1)
    println("closure: ${next() + 1}")
  end))
end
