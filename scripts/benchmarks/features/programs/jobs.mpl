# Start jobs and await their results, then watch workers until they exit.
fn score(id :: Int) -> Int = (0..20).map(fn k -> id * k % 7 end).sum()

fn worker(id :: Int) do
  score(id)
  ()
end

fn run(n :: Int) -> String ! String do
  let jobs = (0..n).map(fn id -> Job.async(fn -> score(id) end) end)
  let scores = for job in jobs do
    Job.await(job)?
  end
  for id in 0..n do
    Process.monitor(spawn(worker, id), id)
  end
  let exited :: List<Int> = for _ in 0..n do
    receive do
      id -> id
    end
  end
  Ok("${scores.sum()} ${exited.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
