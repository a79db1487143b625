# A process blocked in Python code is killed immediately, and program exit waits for no thread.

@python("workers.wait_for_ever") fn wait_for_ever()
@python("workers.nap", :asyncio) fn nap()
@python("workers.how_it_ended") fn how_it_ended() -> String
@python("workers.started.acquire") fn wait_for_start() -> Bool
@python("sys.exit") fn leave(status :: Int)

actor in_thread() do
  wait_for_ever()
end

actor in_asyncio() do
  nap()
end

fn main() do
  let pids = [spawn(in_thread), spawn(in_asyncio)]
  for pid in pids do
    Process.monitor(pid)
    wait_for_start()
  end
  # Neither call ever returns, so a kill that waited for it would hang.
  for pid in pids do
    Process.exit(pid, "kill")
  end
  for _ in pids do
    receive do
      (:down, _, _, reason) -> println(reason)
    end
  end
  println(how_it_ended())
  leave(3)
  println("never")
end
