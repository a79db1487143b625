# `Service.attempt` turns a failed call into a `CallError`, and catches nothing else.
service Till do
  fn init(cash :: Int) = cash

  call Take(amount :: Int) :: Int do |cash|
    (cash - amount, cash - amount)
  end

  call Fail(text :: String) :: Int do |cash|
    (cash, panic(text))
  end
end

service Sleeper do
  call Nap(ms :: Int) :: Int do |n|
    Timer.sleep(ms)
    (n + 1, n + 1)
  end
end

fn describe(result :: Result<Int, CallError>) -> String do
  case result do
    Ok(n) -> "ok ${n}"
    Err(Timeout) -> "timeout"
    Err(NoProcess) -> "no process"
    Err(NoConnection) -> "no connection"
    Err(CallError.Overloaded) -> "overloaded"
    Err(Crashed(reason)) -> "crashed: ${reason}"
    Err(Refused(reason)) -> "refused: ${reason}"
    Err(NoReply(reason)) -> "no reply: ${reason}"
  end
end

fn take_twice(till) -> Int ! CallError do
  let first = Service.attempt(fn -> Till.take(till, 1) end)?
  Service.attempt(fn -> Till.take(till, first) end)
end

fn main() do
  let till = Till.start(10)
  println(describe(take_twice(till)))
  # The service's own exit reason is never mistaken for another failure.
  println(describe(Service.attempt(fn -> Till.fail(till, "noproc") end)))
  println(describe(take_twice(till)))
  println(describe(Service.attempt(fn -> Till.take(Process.self(), 1) end)))
  println("${Service.attempt(fn -> List.map([1], fn n -> Till.take(till, n) end) end)}")

  let sleeper = Sleeper.start()
  println(describe(Service.attempt(fn -> Sleeper.nap(sleeper, 20, timeout: 0) end)))
  println("next reply: ${Sleeper.nap(sleeper, 0)}")
  receive do
    _ -> println("late reply")
    after 0 -> println("empty mailbox")
  end

  let job = Job.async(fn -> Service.attempt(fn -> panic("service call failed: noproc") end) end)
  println("${Job.await(job).is_err()}")
end
