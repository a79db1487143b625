# The workloads of `./scripts/bench steps`. `../../workflows/workload.py` has the protocol.

@python("work.Item") struct Item do
  sku :: String
  quantity :: Int
  cents :: Int
end

@python("work.Order") struct Order do
  id :: String
  customer :: String
  items :: List<Item>
end

struct Receipt do
  reference :: String
  cents :: Int
end

# The option `:worker` is needed only because of the call with `:thread`.
@step @python("work.receipt", :worker) fn receipt(order :: Order, stage :: Int) -> Receipt
@step @python("work.recommend", :worker) fn recommend(order :: Order, stage :: Int) -> Receipt
@python("work.receipt", :worker) fn in_worker(order :: Order, stage :: Int) -> Receipt
@python("work.receipt", :thread) fn in_thread(order :: Order, stage :: Int) -> Receipt
@python("work.kilobytes", :worker) fn kilobytes(field :: String) -> Int

fn new_order(n :: Int) -> Order do
  let items = for line in 0..1 + n % 8 do
    Item {
      sku: "sku-${(n * 31 + line) % 9973}",
      quantity: 1 + line,
      cents: 100 + n % 5000
    }
  end
  Order {
    id: Crypto.uuid4(),
    customer: "customer-${n % 1009}@example.com",
    items: items
  }
end

@workflow fn checkout(mode :: String, order :: Order, steps :: Int) -> Int do
  let amounts = for stage in 0..steps do
    if mode == "cpu" do
      recommend(order, stage).cents
    else
      receipt(order, stage).cents
    end
  end
  amounts.sum()
end

fn run(mode :: String, steps :: Int, order :: Order) do
  let total = order.items.map(fn item -> item.quantity * item.cents end).sum()
  let handle = Workflow.start(order.id, checkout, mode, order, steps)
  if Workflow.await(handle, 60000).unwrap() != steps * total do
    panic("the run ${order.id} has a wrong result")
  end
end

# Returns the microseconds of each call, in ascending order.
fn repeat(action :: Fun(Order) -> (), until :: Int, pause :: Int, n :: Int, times :: List<Int>) -> List<Int> do
  let order = new_order(n)
  let start = Timer.now_us()
  action(order)
  let times = times.append(Timer.now_us() - start)
  if Timer.now_ms() >= until do
    return times.sort()
  end
  if pause > 0 do
    Timer.sleep(pause)
  end
  repeat(action, until, pause, n + 7, times)
end

fn percentile(times :: List<Int>, percent :: Int) = times[times.length() * percent / 100]

# Returns the number of runs, and the microseconds that they took.
fn throughput(mode :: String, steps :: Int, callers :: Int, ms :: Int) -> List<Int> do
  let start = Timer.now_us()
  let until = Timer.now_ms() + ms
  let jobs = for caller in 0..callers do
    Job.async(fn -> repeat(fn order -> run(mode, steps, order) end, until, 0, caller * 131, []) end)
  end
  [jobs.map(fn job -> Job.await(job).unwrap().length() end).sum(), Timer.now_us() - start]
end

@entity service Customer do
  fn init(_key :: String) -> Int = 0

  call Add(items :: Int) :: Int do |count|
    (count + items, count + items)
  end
end

fn ignore(_) = ()

# Returns the median and the 99th percentile of entity calls beside CPU-bound steps.
fn latency(steps :: Int, callers :: Int, ms :: Int) -> List<Int> do
  let load = Job.async(fn -> throughput("cpu", steps, callers, ms) end)
  let action = fn order -> ignore(Customer.add(order.customer, order.items.length())) end
  let times = repeat(action, Timer.now_ms() + ms, 5, 0, [])
  Job.await(load).unwrap()
  [percentile(times, 50), percentile(times, 99)]
end

# Returns the median times of a call in a worker and in a thread, and the worker's memory.
@step fn probe(ms :: Int) -> List<Int> do
  let worker = repeat(
    fn order -> ignore(in_worker(order, 0)) end,
    Timer.now_ms() + ms / 2,
    0,
    0,
    []
  )
  let thread = repeat(
    fn order -> ignore(in_thread(order, 0)) end,
    Timer.now_ms() + ms / 2,
    0,
    0,
    []
  )
  [percentile(worker, 50), percentile(thread, 50), kilobytes("Rss:"), kilobytes("Private_")]
end

@workflow fn overhead(ms :: Int) -> List<Int> = probe(ms)

fn main() do
  for line in IO.lines() do
    let words = line.split(" ")
    let numbers = words.drop(1).map(fn text -> text.to_int().unwrap() end)
    let results = case words[0] do
      "latency" -> latency(numbers[0], numbers[1], numbers[2])
      "overhead" -> Workflow.await(Workflow.start(Crypto.uuid4(), overhead, numbers[2]), 60000)
        .unwrap()
      mode -> throughput(mode, numbers[0], numbers[1], numbers[2])
    end
    println(results.map(fn n -> "${n}" end).join(" "))
  end
end
