# A job's function reads Strings, so it must not run in `runner`, whose messages are functions.
actor runner() do
  receive do
    f -> println(f())
  end
end

fn local(target :: Pid<Fun() -> String>) do
  fn again() -> String do
    send(target, again)
    receive do
      text -> text <> "!"
    end
  end
  Job.async(again)
end

fn named() -> String do
  send(spawn(runner), named)
  send(spawn(runner), fn -> named() end)
  receive do
    "again" -> named()
    text -> text <> "!"
  end
end

fn main() do
  Job.async(named)
end
