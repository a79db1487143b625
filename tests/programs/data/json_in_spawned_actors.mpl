# A generic actor is passed the JSON encoders and zero values that its type arguments need.

actor of_argument(boss :: Pid<String>, x) do
  receive do
    n -> send(boss, "${n} ${Json.encode([x])}")
  end
  of_argument(boss, x)
end

actor of_messages(boss :: Pid<String>) do
  receive do
    m -> send(boss, Json.encode([m]))
  end
  of_messages(boss)
end

actor ending(boss :: Pid<String>, x, numbers) do
  receive do
    _n -> ()
  end

  terminate do
    send(boss, "ends: ${Json.encode([x])} ${List.sum(numbers)}")
  end
end

actor summing(boss :: Pid<String>, numbers) do
  send(boss, "${List.sum(numbers)}")
end

fn main() do
  let a = spawn(of_argument, self(), json { a: 1 })
  send(a, 1)
  receive do
    line -> println(line)
  end
  send(a, 2)
  receive do
    line -> println(line)
  end
  let b = spawn(of_argument, self(), "text")
  send(b, 3)
  receive do
    line -> println(line)
  end
  let c = spawn(of_messages, self())
  send(c, json { c: 1 })
  receive do
    line -> println(line)
  end
  send(c, json { c: 2 })
  receive do
    line -> println(line)
  end
  send(spawn(ending, self(), json { e: 1 }, [0.5].take(0)), 0)
  receive do
    line -> println(line)
  end
  spawn(summing, self(), [0.5].take(0))
  receive do
    line -> println(line)
  end
end
