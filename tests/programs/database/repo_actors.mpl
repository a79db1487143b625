# A CPU-bound function inside a transaction does not starve other processes.

actor other() do
  receive do
    _ -> ()
  end
end

fn until_ended(pid :: Pid) -> Int do
  if Map.get(Process.info(pid), "status") == "ended" do
    7
  else
    until_ended(pid)
  end
end

fn work() -> Int ! String do
  let pid = spawn(other)
  send(pid, ())
  Ok(until_ended(pid))
end

fn main() do
  let pool = Pool.open("sqlite::memory:", 1, 1, 1000)?
  println("${Repo.transaction(pool, fn _ -> work() end)}")
  Ok(())
end
