actor producer(sink :: Pid<Int>, count :: Int) do
  for n in 0..count do
    send(sink, n % 7)
  end
  ()
end

# It waits between its messages, and so may the other.
actor echo() do
  receive do
    (from, word) -> send(from, word)
  end
  echo()
end
