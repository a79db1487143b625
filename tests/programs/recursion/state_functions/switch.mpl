pub fn off(n :: Int, limit :: Int) -> Int do
  receive do
    step -> on(n + step, limit)
    after 0 -> n
  end
end

fn on(n :: Int, limit :: Int) -> Int do
  if n + 1 < limit do
    send(self(), 1)
  end
  off(n + 1, limit)
end
