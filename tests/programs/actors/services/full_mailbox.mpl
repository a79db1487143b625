# A full mailbox rejects a call, but accepts the request to stop.

service Till do
  fn init() -> Int do
    0
  end

  cast Add(n :: Int) do |total|
    total + n
  end

  cast Wait() do |total|
    send(Process.whereis("main"), :waiting)
    Timer.sleep(20)
    total
  end

  call Total() :: Int do |total|
    (total, total)
  end

  terminate do |total|
    println("saved ${total}")
  end
end

fn main() do
  Process.register("main", self())
  let till = Till.start()
  Process.limit(till, 2)
  Till.wait(till)
  receive do
    :waiting -> ()
  end
  Till.add(till, 1)
  Till.add(till, 2)
  println("${Service.attempt(fn -> Till.total(till) end)}")
  Service.stop(till)
end
