# An actor that is written in Python.
@python("workers.doubler", :trio) fn doubler(name :: String)

fn main() do
  let pid = spawn(doubler, "worker")
  send(pid, (self(), 21))
  receive do
    text -> println(text)
  end
end
