# Compute the finish date, critical path and slack of the jobs in a building project.
let trades = ["masons", "roofers", "plumbers", "electricians", "painters"]

struct Task do
  id :: Int
  trade :: String
  days :: Int
  needs :: List<Int>
end

# A job depends only on jobs with lower numbers.
fn job(id :: Int) -> Task do
  let earlier = [id - 3 - id * 7 % 11, id - 1 - id * id % 29, id - 17]
  Task {
    id: id,
    trade: trades.get(id * 3 % 5),
    days: 1 + id * id / 3 % 9,
    needs: earlier.take(1 + id % 3).filter(fn other -> other >= 0 end)
  }
end

fn earliest_ends(jobs :: List<Task>) -> Map<Int, Int> do
  jobs.reduce(%{}, fn ends, job ->
    let start = job.needs.map(fn other -> Map.get(ends, other) end).max().unwrap_or(0)
    Map.put(ends, job.id, start + job.days)
  end)
end

fn latest_ends(jobs :: List<Task>, finish :: Int) -> Map<Int, Int> do
  let at_finish = Map.from_list(jobs.map(fn job -> (job.id, finish) end))
  jobs.reverse().reduce(at_finish, fn ends, job ->
    let start = ends.get(job.id) - job.days
    job.needs.reduce(ends, fn ends, other -> ends.put(other, Math.min(ends.get(other), start)) end)
  end)
end

pub fn run(size :: Int) -> String do
  let jobs = (0..size).map(job)
  let earliest = earliest_ends(jobs)
  let finish = earliest.values().max().unwrap()
  let latest = latest_ends(jobs, finish)
  let slack = fn job :: Task -> latest.get(job.id) - earliest.get(job.id) end
  let critical = for job in jobs when slack(job) == 0 do
    "${job.id}"
  end
  let by_trade = for {trade, own} in jobs.group_by(fn job -> job.trade end) do
    let slacks = own.map(slack)
    "${trade}: ${slacks.count(fn days -> days < 5 end)} tight jobs, ${slacks.sum() / slacks.length()} days of slack on average"
  end
  (["done after ${finish} days", "critical: ${critical.join(" ")}"] ++ by_trade).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
