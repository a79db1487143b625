# A node whose workflows call real Python libraries. It takes commands as `../shop/main.mpl` does.
#
# The steps of a report have no retries, so a bad job that costs them one blocks their run.

@python("sales.Sale") struct Sale do
  region :: String
  cents :: Int
  discount :: Int?
end

@python("sales.Summary") struct Summary do
  cents :: Int
  by_region :: Map<String, Int>
end

@step(retries: 0)
@python("sales.summarize")
fn summarize(id :: String, rows :: List<Sale>) -> Summary

@step(retries: 0) @python("sales.draw") fn draw(id :: String, summary :: Summary) -> Bytes

@step(retries: 0, timeout: 60000)
@python("sales.describe")
fn describe(id :: String, summary :: Summary) -> String

@step(retries: 0) @python("sales.save") fn save(id :: String, caption :: String, chart :: Bytes)

@workflow fn report(id :: String, size :: Int) -> String do
  let rows = for n in 0..size do
    Sale {
      region: "region-${n % 7}",
      cents: 100 * n,
      discount: if n == 1 do
        Some(30)
      else
        None
      end
    }
  end
  let summary = summarize(id, rows)
  let chart = draw(id, summary)
  let caption = describe(id, summary)
  save(id, caption, chart)
  caption
end

@step(retries: 0) @python("hazards.parse") fn parse(id :: String, megabytes :: Int) -> Int

@step(retries: 0) @python("hazards.retain") fn retain(id :: String, megabytes :: Int) -> Int

@step(retries: 1, timeout: 2000) @python("hazards.backtrack") fn backtrack(id :: String) -> Int

@step(retries: 1) @python("hazards.segfault") fn segfault(id :: String) -> Int

@step(retries: 1) @python("hazards.exhaust") fn exhaust(id :: String) -> Int

@workflow fn hazard(id :: String, megabytes :: Int) -> Int do
  case id.split("-")[0] do
    "parse" -> parse(id, megabytes)
    "retain" -> retain(id, megabytes)
    "backtrack" -> backtrack(id)
    "segfault" -> segfault(id)
    _ -> exhaust(id)
  end
end

# A job has the form `KIND-NUMBER:SIZE`.
fn run_job(job :: String) -> String do
  let size = job.split(":")[1].to_int().unwrap()
  if job.starts_with("report") do
    "${Workflow.await(Workflow.start(job, report, job, size), 600000)}"
  else
    "${Workflow.await(Workflow.start(job, hazard, job, size), 600000)}"
  end
end

fn run(words :: List<String>) -> String do
  case words do
    "run" :: jobs -> jobs
      .map(fn job -> Job.async(fn -> run_job(job) end) end)
      .map(fn task -> Job.await(task).unwrap() end)
      |> Json.encode()
    # This waits until the node has joined the store.
    _ -> "${Workflow.status(Workflow.handle("none", report))}"
  end
end

fn main() do
  if Node.start(Env.get("NODE", ""), "a cookie for tests") != 0 do
    panic("cannot start the node")
  end
  for line in IO.lines() do
    let words = line.split(" ")
    println("${words[0]} ok ${run(words.drop(1))}")
  end
end
