# A process that returns an `Err` crashes with that reason. Any other value is a normal exit.
actor reader(path) do
  let text = File.read(path)?
  println(text)
end

actor last(path) do
  println("last")
  File.read(path)
end

actor waits() do
  receive do
    "ok" -> Ok(1)
    text -> Err(text)
  end
end

fn plain(n :: Int) -> Int ! String = Err("plain ${n}")

actor branches(n :: Int) do
  if n > 2 do
    return Err("branch ${n}")
  end
  case n do
    0 -> Err("arm")
    1 -> Ok(n)
    _ -> branches(n - 2)
  end
end

actor asleep() do
  Timer.sleep(1)
  Err("slept")
end

actor parent() do
  spawn_link(plain, 8)
  receive do
    text -> println("never ${text}")
  end
end

actor trapping(boss :: Pid) do
  Process.trap_exit(true)
  spawn_link(plain, 9)
  receive do
    (:exit, _, reason) -> send(boss, "trapped ${reason}")
  end
end

fn main() do
  let ended = fn pid, name do
    let ref = Process.monitor(pid)
    receive do
      (:down, _, _, reason) -> println("${name}: ${reason}")
    end
  end
  ended(spawn(reader, "no/such/file.txt"), "reader")
  ended(spawn(last, "no/such/file.txt"), "last")
  let dry = spawn(waits)
  send(dry, "dry")
  ended(dry, "waits")
  let ok = spawn(waits)
  send(ok, "ok")
  ended(ok, "waits")
  ended(spawn(plain, 5), "plain")
  ended(
    spawn(fn ->
      plain(6)?
      println("never")
    end),
    "closure"
  )
  for n in 0..4 do
    ended(spawn(branches, n), "branches ${n}")
  end
  ended(spawn(asleep), "asleep")
  ended(spawn(parent), "parent")
  spawn(trapping, self())
  receive do
    text -> println(text)
  end
  ended(spawn(File.read, "no/such/file.txt"), "library")
  println("${Job.await(Job.async(fn -> plain(7) end))}")
end
