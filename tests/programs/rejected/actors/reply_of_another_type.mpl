# The reply is an Int, so `main` cannot use it as a String.
actor counter(n :: Int) do
  receive do
    reply -> send(reply, n)
  end
end

fn main() do
  send(spawn(counter, 0), self())
  receive do
    text -> println("count: " <> text)
  end
end
