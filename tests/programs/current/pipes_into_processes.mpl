# Pipes into `send`, `spawn` and `spawn_link`. The piped value is evaluated first.

fn traced(label :: String, value) do
  println(label)
  value
end

fn next() -> Int do
  receive do
    number -> number
  end
end

actor adder(parent :: Pid<Int>, a :: Int, b :: Int) do
  send(parent, a * 10 + b)
end

actor doubler(parent :: Pid<Int>) do
  receive do
    n -> n * 2 |2> send(parent)
  end
end

actor idle() do
  ()
end

fn main() do
  let me = self()
  me
    |> send(1)
  2 |2> send(me)
  [1, 2]
    |> List.sum()
    |2> send(me)
  println("${next()} ${next()} ${next()}")
  traced("message", 4) |2> send(traced("pid", me))
  traced("pid", me)
    |> send(traced("message", 5))
  println("${next()} ${next()}")

  adder
    |> spawn(me, 1, 2)
  println("${next()}")
  traced("b", 4) |4> spawn(adder, traced("parent", me), traced("a", 3))
  println("${next()}")
  me
    |2> spawn(doubler)
    |> send(21)
  println("${next()}")
  idle
    |> spawn()
  (fn -> send(me, 7) end)
    |> spawn()
  println("${next()}")

  adder
    |> spawn_link(me, 5, 6)
  println("${next()}")
  traced("a", 7) |3> Process.spawn_link(adder, traced("parent", me), traced("b", 8))
  println("${next()}")
  let linked = me |2> spawn_link(doubler)
  println(Process.info(linked).get("links"))
  linked
    |> send(50)
  println("${next()}")
  (fn -> send(me, 9) end)
    |> spawn_link
  println("${next()}")
end
