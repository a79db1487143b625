# The caller of `Process.ask` would run these functions with its own mailbox.

type Work do
  Run(Fun() -> ())
  Number(Int)
  Fetch(Pid<Work>)
end

actor giver() do
  receive do
    Fetch(reply) -> send(reply, Run(fn -> send(self(), Number(1)) end))
    _ -> ()
  end
end

type Task do
  Perform(Fun() -> Int, Pid<Int>)
end

actor performer() do
  receive do
    Perform(task, reply) -> send(reply, task())
  end
end

fn next() -> Int do
  receive do
    text -> String.length(text)
  end
end

fn main() do
  Process.ask(spawn(giver), Fetch)
  println("${Process.ask(spawn(performer), fn reply -> Perform(next, reply) end)}")
end
