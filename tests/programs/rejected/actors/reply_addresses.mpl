service Till do
  call Pair() :: Int do |cash, reply|
    send(reply, cash)
    (cash, cash)
  end

  call Text() :: Int do |cash, reply|
    send(reply, "none")
    cash
  end

  call Twice(reply :: Int) :: Int do |cash, reply|
    cash
  end

  call Coins() :: Iter<Int> do |cash, reply|
    send(reply, Iter.from([cash]))
    cash
  end
end

@entity service Cart do
  call Total() :: Int do |total, _reply|
    total
  end
end

type Request do
  Count(Pid<Int>)
end

actor shop() do
  receive do
    Count(reply) -> send(reply, 1)
  end
end

fn main() do
  let pid = spawn(shop)
  String.length(Process.ask(pid, Count))
  Process.ask(pid, fn _reply -> "count" end)
  Process.ask(pid, Count, timeout: "soon")
  Process.ask(pid, Count, after: 1)
  Process.ask(Process.self(), fn reply -> (Iter.from([1]), reply) end)
  ()
end
