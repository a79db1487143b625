# Callbacks passed to Python run in the calling process, and only for the duration of the call.

@python("callers.apply") fn apply(f :: Fun(Int) -> Bool, count :: Int) -> List<Bool>
@python("callers.apply") fn ask(f :: Fun(Int) -> String, count :: Int) -> List<String>
@python("callers.apply", :here)
fn ask_here(f :: Fun(Int) -> String, count :: Int) -> List<String> ! String
@python("callers.apply") fn divide(f :: Fun(Int) -> Int, count :: Int) -> List<Int> ! String
@python("callers.later") fn later(f :: Fun(Int) -> Int) -> String
@python("callers.count_down") fn count_down(process :: Pid<Int>)

actor echo() do
  receive do
    (customer, n) -> send(customer, "echo ${n}")
  end
  echo()
end

actor in_order(boss :: Pid<String>, next :: Int) do
  receive do
    n -> if n != next do
      send(boss, "${n} in place of ${next}")
    else if n == 2 do
      send(boss, "in order")
    else
      in_order(boss, next + 1)
    end
  end
end

actor divider() do
  let _ = divide(fn n -> 10 / n end, 2)
end

fn main() do
  let me = self()
  println("${apply(fn _ -> self() == me end, 4)}")
  let pid = spawn(echo)
  let answer = fn n ->
    send(pid, (self(), n))
    receive do
      text -> text
    end
  end
  println("${ask(answer, 3)}")
  println(later(fn n -> n end))
  count_down(spawn(in_order, self(), 0))
  receive do
    text -> println(text)
  end
  Process.monitor(spawn(divider))
  receive do
    (:down, _, _, reason) -> println(reason)
  end
  println("${ask_here(answer, 1)}")
end
