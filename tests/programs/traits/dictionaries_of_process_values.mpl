# A generic actor or supervisor keeps its behaviour when it is used as a value.
interface Named do
  fn name(self) -> String
end

impl Named for Int do
  fn name(self) = "number ${self}"
end

actor worker(item, owner :: Pid) do
  receive do
    :greet -> send(owner, "hello, ${item.name()}")
  end

  terminate do
    send(owner, "goodbye, ${item.name()}")
  end
end

supervisor Team(item, owner :: Pid) do
  child worker do
    start: fn -> spawn(worker, item, owner) end
  end
end

fn start(target, owner :: Pid) = spawn(target, 1, owner)

fn main() do
  let me = Process.self()
  let print_next = fn ->
    receive do
      text -> println(text)
      after 5000 -> println("lost")
    end
  end
  # The exit signal arrives before the actor has started.
  Process.exit(start(worker, me), "shutdown")
  print_next()
  let team = Team
  println("${Supervisor.count(spawn(team, 2, me))} ${Supervisor.count(start(Team, me))}")
end
