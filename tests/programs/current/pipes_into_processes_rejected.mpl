actor counter(start :: Int) do
  receive do
    n -> counter(start + n)
  end
end

fn main() do
  let pid = spawn(counter, 0)
  pid
    |> send("one")
  "one" |2> send(pid)
  pid
    |> send(1, 2)
  1 |3> send(pid)
  1 |3> spawn(counter)
  "one" |2> spawn(counter)
  1 |3> spawn_link(counter)
  "one" |2> spawn_link(counter)
  1
    |> Node.spawn(counter, 1)
  "a@host"
    |> Node.spawn(counter, "one")
  "a@host"
    |> Node.spawn
  "a@host"
    |> Node.spawn(counter, 1)
    |> send("one")
end
