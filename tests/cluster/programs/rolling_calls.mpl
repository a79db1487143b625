# Remote calls during restarts. The node without the role `worker` calls the others.
@python("time.sleep") fn sleep_in_thread(seconds :: Float)

fn work(id :: String) -> String do
  println("begun ${id}")
  Timer.sleep(20)
  sleep_in_thread(0.02)
  # The reply needs several frames.
  id.pad_end(100000, " ")
end

fn call_workers(caller :: Int, n :: Int) do
  let workers = Node.with_role("worker")
  let id = "${caller}.${n}"
  case Node.call(workers[(caller + n) % workers.length()], work, id, timeout: :infinity) do
    Ok(text) -> println("finished ${text.trim()}")
    Err("refused: the node is stopping") -> ()
    Err(reason) -> println("failed ${id}: ${reason}")
  end
  if Process.whereis("running") == Process.whereis("no such name") do
    ()
  else
    call_workers(caller, n + 1)
  end
end

fn main() do
  Node.start_from_env().unwrap()
  if Node.roles() == [] do
    Process.register("running", Process.self())
    let callers = (0..40).map(fn caller -> Job.async(fn -> call_workers(caller, 0) end) end)
    let _ = IO.read_line()
    Process.unregister("running")
    println("callers: ${callers.count(fn job -> Job.await(job).is_ok() end)}")
  end
end
