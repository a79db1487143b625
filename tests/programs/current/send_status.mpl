# `send` returns a status where the program reads it.

struct Receipt do
  status :: Int
end

actor sink() do
  receive do
    :stop -> ()
  end
end

fn dead() do
  let pid = spawn(fn -> () end)
  Process.monitor(pid)
  receive do
    (:down, _ref, _pid, _reason) -> pid
  end
end

fn declared(pid :: Pid) -> Int do
  send(pid, :ping)
end

fn returned(pid :: Pid, is_early :: Bool) -> Int do
  if is_early do
    return send(pid, :ping)
  end
  -1
end

fn inferred(pid :: Pid?) do
  case pid do
    Some(target) -> send(target, :ping)
    None -> -1
  end
end

fn twice(n :: Int) = n * 2

fn apply(f :: Fun() -> Int) = f()

fn main() do
  let live = spawn(sink)
  let gone = dead()
  let queued = send(live, :ping)
  let annotated :: Int = send(gone, :ping)
  let piped = gone
    |> send(:ping)
  println("bound: ${queued} ${annotated} ${piped}")
  println("interpolated: ${send(live, :ping)} ${send(gone, :ping)}")
  println("compared: ${send(live, :ping) == 0} ${0 != send(gone, :ping)} ${send(gone, :ping) > 0}")
  println(
    "both: ${send(live, :ping) == send(gone, :ping)} ${send(gone, :ping) + send(gone, :ping)}"
  )
  case send(gone, :ping) do
    0 -> println("matched: queued")
    1 | 2 -> println("matched: lost")
    _ -> println("matched: remote")
  end
  case send(live, :ping) do
    status -> println("named: ${status}")
  end
  let branch = if queued == 0 do
    send(gone, :ping)
  else
    send(live, :ping)
  end
  println("branch: ${branch}")
  println("results: ${declared(gone)} ${returned(gone, true)} ${inferred(Some(gone))}")
  println("arguments: ${twice(send(gone, :ping))} ${apply(fn -> send(gone, :ping) end)}")
  println("field: ${Receipt { status: send(gone, :ping) }.status}")
  let statuses :: List<Int> = [send(live, :ping), send(gone, :ping)]
  println("list: ${statuses}")
  println(
    gone
      |> send(:ping)
      |> Int.to_string()
  )
  println(String.from(send(gone, :ping)) <> send(gone, :ping).to_string())
  println("null pid: ${send(Process.whereis("nobody"), :ping)}")

  let busy = spawn(fn -> Timer.sleep(60000) end)
  Process.limit(busy, 2)
  println("full: ${send(busy, :a)} ${send(busy, :b)} ${send(busy, :c)}")
  println(
    "unread: ${Process.info(busy).get("mailbox")}, dropped: ${Process.info(busy).get("dropped")}"
  )
  Process.exit(busy, "kill")

  let me = self()
  let oracle = spawn(fn ->
    receive do
      reply -> send(me, "reply address: ${send(reply, 1)} ${send(reply, 2)}")
    end
  end)
  let _ :: Int = Process.ask(oracle, fn reply -> reply end)
  receive do
    text -> println(text)
  end
end
