# `terminate` sees the latest state after a stop, a crash, a supervisor shutdown and program exit.
service Buffer do
  fn init(name :: String) = [name]

  cast Add(line :: String) do |lines|
    List.append(lines, line)
  end

  cast Quit() do |lines|
    Service.stop(self())
    List.append(lines, "quit")
  end

  call Fail() :: Int do |lines|
    (List.append(lines, "lost"), panic("broken"))
  end

  terminate do |lines|
    println("flush ${lines}")
  end
end

service Relay do
  fn init() = Process.whereis("log")

  receive do |log|
    :never -> log
  end

  terminate do |log|
    Timer.sleep(1)
    Buffer.add(log, "relay")
    Err("disk full")?
  end
end

actor stubborn() do
  Process.trap_exit(true)
  receive do
    :never -> ()
  end

  terminate do
    println("stubborn")
  end
end

supervisor Top do
  child first do
    start: fn -> Buffer.start("first") end
  end

  child second do
    start: fn -> spawn(stubborn) end
    shutdown: 600000
  end

  child third do
    start: fn -> Relay.start() end
  end
end

fn main() do
  let stopped = Buffer.start("stopped")
  Buffer.add(stopped, "queued")
  Service.stop(stopped)
  Service.stop(stopped)
  println("${Service.attempt(fn -> Service.stop(Process.self()) end)}")
  let quitting = Buffer.start("quitting")
  Process.monitor(quitting)
  Buffer.quit(quitting)
  receive do
    (:down, _, _, reason) -> println(reason)
  end
  println("${Service.attempt(fn -> Buffer.fail(Buffer.start("crashed")) end)}")
  Process.exit(Buffer.start("killed"), "kill")
  Process.register("log", Buffer.start("log"))
  spawn(Top)
end
