fn show(action :: Fun(Int) -> ()) = println("${action(1)} ${[2].map(action)}")

fn wait(n :: Int) -> Int do
  Timer.sleep(1)
  n
end

fn indirect(action :: Fun(Int) -> Int) = show(action)

actor worker(action :: Fun(Int) -> (), parent :: Pid<String>) do
  send(parent, "${action(3)}")
end

actor echo(n :: Int, parent :: Pid<String>) do
  send(parent, "started with ${n}")
end

fn start(starter :: Fun(Int, Pid<String>) -> (), parent :: Pid<String>) = "${starter(5, parent)}"

fn next() -> String = receive do
  text -> text
end

fn main() do
  show(wait)
  show(fn n -> wait(n) + 1 end)
  indirect(wait)
  spawn(worker, wait, self())
  println(next())
  println(start(echo, self()))
  println(next())
end
