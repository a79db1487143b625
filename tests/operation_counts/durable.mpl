# Entity calls, workflow steps and whole runs on one node.

@python("tests.operation_counts.probe.isolate", :here) fn isolate()
@python("tests.operation_counts.probe.start", :here) fn start()
@python("tests.operation_counts.probe.stop", :here) fn stop(name :: String, operations :: Int)

fn repeat(count :: Int, operation :: Fun() -> Int) do
  if count > 0 do
    let _ = operation()
    repeat(count - 1, operation)
  end
end

struct Tally do
  count :: Int
  note :: String
end

@entity service Counter do
  fn init(_key :: String) = Tally {
    count: 0,
    note: "a state of about seventy bytes"
  }

  call Add(n :: Int) :: Int do |tally|
    (%{tally | count: tally.count + n}, tally.count + n)
  end
end

# Each commit has one call of every caller, so the first caller can delimit whole commits.
fn measure(name :: String, callers :: Int, commits :: Int) do
  let jobs = for n in 0..callers do
    let key = "k${n}"
    let add = fn -> Counter.add(key, 1) end
    Job.async(fn ->
      if n == 0 do
        repeat(4, add)
        start()
        repeat(commits, add)
        stop(name, callers * commits)
      else
        repeat(commits + 8, add)
      end
    end)
  end
  for job in jobs do
    Job.await(job).unwrap()
  end
end

@step fn numbered(n :: Int) -> Int do
  case n do
    5 -> start()
    25 -> stop("workflow step", 20)
    _ -> ()
  end
  n
end

@workflow fn steps(count :: Int) -> Int do
  for n in 0..count do
    numbered(n)
  end.length()
end

@step(concurrency: 1000) fn limited(n :: Int) -> Int = n

@workflow fn queued(n :: Int) -> Int = limited(n)

fn run_steps(id :: String) = Workflow.await(Workflow.start(id, steps, 5), 600000).unwrap()

fn run_queued(id :: String) = Workflow.await(Workflow.start(id, queued, 1), 600000).unwrap()

fn run_at_once(prefix :: String, callers :: Int, run :: Fun(String) -> Int) do
  let jobs = for n in 0..callers do
    Job.async(fn -> run("${prefix} ${n}") end)
  end
  for job in jobs do
    Job.await(job).unwrap()
  end
end

# The counts include the start, the result and the caller's job.
fn measure_runs(name :: String, callers :: Int, run :: Fun(String) -> Int) do
  let _ = run_at_once("warm", callers, run)
  start()
  let _ = run_at_once("measured", callers, run)
  stop(name, callers)
end

fn main() do
  # Joining the store needs timers.
  let _ = Counter.add("first", 1)
  let _ = Workflow.await(Workflow.start("first", steps, 1), 600000).unwrap()
  let _ = run_queued("first")
  isolate()
  let _ = measure("entity call", 1, 20)
  let _ = measure("entity call, 64 callers", 64, 4)
  let _ = Workflow.await(Workflow.start("measured", steps, 26), 600000).unwrap()
  measure_runs("run of 5 steps, 64 callers", 64, run_steps)
  measure_runs("queued job, 64 callers", 64, run_queued)
end
