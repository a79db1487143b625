# Messages from non-suspending loops stay ordered for waiting, selective and dead receivers.
actor flood(sink :: Pid, name :: String, count :: Int) do
  for n in 0..count do
    send(sink, (name, n))
  end
  send(sink, ("done", count))
end

actor gone() do
  ()
end

fn main() do
  let me :: Pid = self()
  spawn(flood, me, "a", 140)
  spawn(flood, me, "b", 100_000)
  for (name, count) in [("a", 140), ("b", 100_000)] do
    let in_order = for next in 0..count do
      receive do
        (from, n) when from == name -> n == next
      end
    end
    println("${name}: ${in_order.count(fn is -> is end)}")
  end
  let nobody :: Pid = spawn(gone)
  Timer.sleep(1)
  for n in 0..3 do
    send(nobody, n)
  end
  for _n in 0..2 do
    receive do
      ("done", _) -> println("done")
    end
  end
  ()
end
