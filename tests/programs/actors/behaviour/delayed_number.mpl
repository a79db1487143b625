# A delayed message wakes a `receive` that has a longer timeout.
actor waiter() do
  let got = receive do
    n -> n + 0
    after 3_600_000 -> 0
  end
  println("${got}")
end

fn main() do
  Timer.send_after(spawn(waiter), 50, 99)
  Timer.sleep(200)
  println("main ends")
end
