# Async functions may also raise a `BaseException`. `SystemExit` exits, even from a task group.

@python("callers.be_odd", :trio) fn be_odd() -> () ! String

@python("callers.be_odd", :asyncio) fn be_odd_elsewhere() -> () ! String

@python("callers.leave_together('it is time to go')", :asyncio) fn leave() -> () ! String

fn main() do
  println("${be_odd()} ${be_odd_elsewhere()}")
  spawn(fn () ->
    leave()
    println("not reached")
  end)
  Timer.sleep(60000)
end
