# If an exit signal arrives before an actor has started, only its terminate clause runs. A kill
# skips the terminate clause too.
actor closing(name :: String, boss :: Pid) do
  println("${name} begins")
  receive do
    _ -> ()
  end

  terminate do
    send(boss, "${name} closes")
  end
end

fn main() do
  let a = spawn(closing, "a", self())
  Process.exit(a, "shutdown")
  receive do
    text -> println(text)
  end
  let b = spawn(closing, "b", self())
  Process.monitor(b)
  Process.exit(b, "kill")
  receive do
    (:down, _, _, reason) -> println(reason)
    text -> println(text)
  end
end
