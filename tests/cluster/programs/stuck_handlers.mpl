@python("time.sleep") fn block(seconds :: Float) -> ()

fn spin(n :: Int) -> Int = if n < 0 do
  n
else
  spin((n + 1) % 1000)
end

@sharded(role: "host") service Room do
  fn init(_id :: Int) = 0

  call Add(n :: Int) :: Int do |count|
    (count + n, count + n)
  end

  cast Hang(in_python :: Bool) do |count|
    println("hanging")
    if in_python do
      block(3600.0)
    else
      println("${spin(0)}")
    end
    count + 100
  end
end

actor obey() do
  for line in IO.lines() do
    case line do
      "hang" ->
        Room.hang(0, true)
        Room.hang(1, false)
      _ -> println("${[0, 1].map(fn id -> Room.add(id, 1, timeout: 60000) end)}")
    end
  end
end

fn main() do
  Node.start(Env.get("NAME", ""), "fortress")
  if Env.get("PEER", "") != "" do
    Node.connect(Env.get("PEER", ""))
  end
  println(Node.self())
  spawn(obey)
end
