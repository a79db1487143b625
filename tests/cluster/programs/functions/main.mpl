##! Without an argument, this is a node that waits. With one, it sends functions to that node.

from Shapes import Describe, Scale, Shape, Square
import Shapes

struct Task do
  name :: String
  run :: Fun(Int) -> Int
end

service Counter do
  fn init(start :: Int) = start

  call Update(change :: Fun(Int) -> Int) :: Int do |count|
    let next = change(count)
    (next, next)
  end

  call Peek() :: Int do |count|
    (count, count)
  end
end

let top_level = fn n -> n * 10 end

fn double(n :: Int) -> Int = 2 * n

fn pause(n :: Int) -> Int do
  Timer.sleep(1)
  n
end

fn apply(function, value) = function(value)

actor greeter(reply :: Pid<String>) do
  send(reply, "greeted on ${place()}")
end

actor runner() do
  receive do
    (task, reply) -> send(reply, "${task.name} gives ${task.run(4)} on ${place()}")
  end
  runner()
end

fn place() = Node.self().split("@").head()

fn show(label :: String, result :: String) = println("${label}: ${result}")

fn next_text() -> String do
  receive do
    text -> text
    after 30_000 -> "nothing"
  end
end

fn closures(node :: String) do
  let (step, words) = (5, ["a", "b"])
  show("plain", "${Node.call(node, fn -> place() end)}")
  show("captures", "${Node.call(node, fn n -> (n + step, words ++ words) end, 1)}")
  show("clauses", "${Node.call(node, fn 0 -> "zero" | _ -> "other" end, 0, timeout: 30_000)}")
  show("suspends", "${Node.call(node, fn -> pause(step) end)}")
  show("nested", "${Node.call(node, fn -> [1, 2].map(fn n -> n * step end) end)}")
  show("factory", "${Node.call(node, Shapes.adder(2), 1)}")
  show("method", "${Node.call(node, Square { side: 3 }.scaler(), 2)}")
  show("top level", "${Node.call(node, top_level, 4)}")
  show("composed", "${Node.call(node, Shapes.compose(double, Shapes.adder(1)), 3)}")
  let adders = for n in 0..3 do
    fn -> n + step end
  end
  show("loop", "${adders.map(fn adder -> Node.call(node, adder) end)}")
  case Some(Square { side: 4 }) do
    Some(Square { side: side }) -> show("pattern", "${Node.call(node, fn -> side * side end)}")
    None -> ()
  end
  let returned = Node.call(node, fn -> Shapes.compose(pause, Shapes.adder(step)) end).unwrap()
  show("returned", "${returned(1)}, ${Node.call(node, returned, 2)}")
  show("panics", "${Node.call(node, fn -> 1 / (step - 5) end)}")
end

fn next(n :: Int) -> Int = n + 1

# The optimizer of one build must assume nothing about the captures that another build sends.
fn large_captures(node :: String) do
  let limit = 9_223_372_036_854_775_807
  fn above() = limit + 2
  show("wraps", "${Node.call(node, fn -> (limit + 1, next(limit), above()) end)}")
end

fn local_functions(node :: String) do
  let (base, unit, pattern) = (100, 1, ~r/a/)
  fn is_even(n) = if n == 0 do
    true
  else
    is_odd(n - 1)
  end
  fn is_odd(n) = if n == 0 do
    false
  else
    is_even(n - 1)
  end
  # Its neighbours can be sent, although it cannot.
  fn _matches(text) = Regex.is_match(pattern, text)
  fn climb(n) = if n == 0 do
    base
  else
    pause(unit) + climb(n - 1)
  end
  show("local", "${Node.call(node, is_odd, 100_001)}, ${Node.call(node, climb, 3)}")
  fn climb(n, extra) = n + extra
  show("overloaded", "${Node.call(node, fn -> climb(climb(1), 10) end)}")
  show("captured local", "${Node.call(node, fn -> (is_even(4), climb(2)) end)}")
end

fn names(node :: String) do
  show("private", "${Node.call(node, apply, double, 2)}")
  show("public", "${Node.call(node, apply, Shapes.triple, 2)}")
  show("suspending", "${Node.call(node, apply, pause, 2)}")
  show("library", "${Node.call(node, String.length, "four")}")
  show("constructors", "${Node.call(node, Some, 1)}, ${Node.call(node, apply, Circle, 2)}")
  show("derived", "${Node.call(node, Square.from_json, "{\"side\": 2}")}")
  let counter = Node.call(node, Counter.start, 7).unwrap()
  show("client", "${Node.call(node, Counter.peek, counter)}")
  show("request", "${Counter.update(counter, fn count -> count + 1 end)}")
end

fn generic(node :: String) do
  let square = Square { side: 2 }
  show("generic name", "${Node.call(node, apply, Shapes.label, square)}")
  let texts = [Shapes.labeller(square), Shapes.labeller(9), Shapes.encoder([square])]
  show("generic closure", "${texts.map(fn text -> Node.call(node, text) end)}")
  let no_floats :: List<Float> = []
  show("zero", "${Node.call(node, Shapes.total(no_floats))}")
  let twice = fn value -> Shapes.label(value) <> "!" end
  show("generic let", "${Node.call(node, fn -> (twice(1), twice(square)) end)}")
  show("generic let as value", "${Node.call(node, twice, 3)}")
end

fn processes(node :: String) do
  let me = self()
  Node.spawn(node, fn -> send(me, "spawned on ${place()}") end)
  show("spawn", next_text())
  let echo = Node.spawn_link(
    node,
    fn prefix ->
      receive do
        n -> send(me, "${prefix} ${n + 1}")
      end
    end,
    "echo"
  )
  send(echo, 1)
  show("typed pid", next_text())
  let starter = greeter
  Node.spawn(node, starter, me)
  show("actor value", next_text())
  Node.call(node, fn -> starter(me) end).unwrap()
  show("captured actor", next_text())
  send(Node.spawn(node, runner), (
    Task {
      name: "task",
      run: Shapes.adder(3)
    },
    me
  ))
  show("message", next_text())
end

fn main() do
  case Env.args() do
    [node] -> do
      Node.start("caller@127.0.0.1:0", "a cookie for tests")
      closures(node)
      large_captures(node)
      local_functions(node)
      names(node)
      generic(node)
      processes(node)
      exit(0)
    end
    _ -> do
      Node.start("worker@127.0.0.1:0", "a cookie for tests")
      println(Node.self())
    end
  end
end
