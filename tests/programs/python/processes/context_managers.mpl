# A context manager is exited when the function returns or panics, or its process is killed.

@python("callers.Noted()", :with) fn noted<T>(body :: Fun(Int) -> T) -> T
@python("callers.Noted()", :with, :here) fn noted_here<T>(body :: Fun(Int) -> T) -> T
@python("callers.left_after") fn left_after() -> String

actor failing(here :: Bool) do
  if here do
    noted_here(fn n -> n / 0 end)
  else
    noted(fn n -> n / 0 end)
  end
end

actor waiting(boss :: Pid<String>) do
  noted(fn _ -> rest(boss) end)
end

fn rest(boss :: Pid<String>) -> Int do
  send(boss, "at rest")
  Timer.sleep(60000)
  1
end

fn main() do
  println("${noted(fn n -> n + 1 end)}, left after ${left_after()}")
  println("${noted_here(fn n -> n + 2 end)}, left after ${left_after()}")
  for here in [false, true] do
    Process.monitor(spawn(failing, here))
    receive do
      (:down, _, _, reason) -> println("${reason}, left after ${left_after()}")
    end
  end
  let pid = spawn(waiting, self())
  receive do
    text -> println(text)
  end
  Process.monitor(pid)
  Process.exit(pid, "kill")
  receive do
    (:down, _, _, reason) -> println("${reason}, left after ${left_after()}")
  end
end
