# The reads of runs that wake together, and their expiry.

@python("probes.count_journal_reads", :here) fn count_journal_reads()
@python("probes.journal_reads", :here) fn journal_reads() -> Int

let day = 86400000

@step fn work(n :: Int) -> Int = n

@workflow fn nap(n :: Int) -> Int do
  work(n)
  Workflow.sleep(day)
  n
end

fn node() do
  Node.start_from_env().unwrap()
  Timer.sleep(3600000)
end

fn for_each_run<T>(body :: Fun(Int) -> T) -> List<T> do
  let jobs = (0..200).to_list().map(fn n -> Job.async(fn -> body(n) end) end)
  jobs.map(fn job -> Job.await(job).unwrap() end)
end

fn count_results() -> Int do
  let result = fn n -> Workflow.await(Workflow.handle("${n}", nap), 0) end
  Sim.on("a", fn -> for_each_run(result).filter(Result.is_ok).length() end).unwrap()
end

test("200 runs that wake together need at most 10 reads, and expire after a week") do
  Sim.run(1, fn ->
    Sim.start("a", %{}, node)
    Sim.on("a", fn -> for_each_run(fn n -> Workflow.start("${n}", nap, n) end) end).unwrap()
    Sim.on("a", count_journal_reads).unwrap()
    Entity.advance(day + 60000)
    assert_eq(count_results(), 200)
    assert(0 < journal_reads() and journal_reads() <= 10)
    Entity.advance(7 * day - 120000)
    assert_eq(count_results(), 200)
    Entity.advance(120000)
    assert_eq(count_results(), 0)
  end)
end
