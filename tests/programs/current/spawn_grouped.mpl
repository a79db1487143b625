# `spawn grouped` means `spawn`, and `grouped` is an ordinary name elsewhere.

actor echo(parent :: Pid<String>, prefix :: String) do
  receive do
    text -> send(parent, prefix <> text)
  end
end

fn grouped(parent :: Pid<String>) do
  send(parent, "a function called grouped")
end

fn show_next() do
  receive do
    text -> println(text)
  end
end

fn main() do
  let me = self()
  let pid :: Pid<String> = spawn grouped(echo, me, "hello, ")
  send(pid, "group")
  show_next()
  spawn grouped(fn -> send(me, "a closure") end)
  show_next()
  spawn(grouped, me)
  show_next()
  spawn grouped(grouped, me)
  show_next()
  "piped "
    |3> spawn grouped(echo, me)
    |> send("twice")
  show_next()
  let grouped = 3
  println("${grouped}")
end
