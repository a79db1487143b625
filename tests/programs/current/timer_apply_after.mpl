# `Timer.apply_after` calls a function in a new process, which the end of the program awaits.

service Counter do
  fn init() -> Int = 0

  cast Add(n :: Int, parent :: Pid<String>) do |total|
    send(parent, "total ${total + n}")
    total + n
  end
end

fn show_next() do
  receive do
    text -> println(text)
  end
end

fn last_words() = println("after main")

fn main() do
  let me = self()
  let counter = Counter.start()
  let started = Timer.now_ms()
  Timer.apply_after(-5, fn -> Counter.add(counter, 1, me) end)
  Timer.apply_after(20, fn -> Counter.add(counter, 2, me) end)
  show_next()
  show_next()
  println("waited: ${Timer.now_ms() - started >= 20}")

  # The function has a mailbox of its own, and may return any value.
  Timer.apply_after(0, fn do
    send(self(), 41)
    receive do
      n -> send(me, "own mailbox ${n + 1}")
    end
    "ignored"
  end)
  show_next()

  # The timer outlives its caller, and a panic does not reach that.
  spawn(fn -> Timer.apply_after(1, fn -> send(me, "orphan") end) end)
  show_next()
  Timer.apply_after(0, fn -> panic("delayed failure") end)
  Timer.apply_after(0, fn -> Err("delayed error") end)
  10
    |> Timer.apply_after(last_words)
end
