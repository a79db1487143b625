# The workloads of `./scripts/bench queues`. `__main__.py` describes the protocol.

struct Item do
  sku :: String
  quantity :: Int
  cents :: Int
end

struct Order do
  id :: String
  customer :: String
  items :: List<Item>
end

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
    items
  }
end

fn total(order :: Order) = order.items.map(fn item -> item.quantity * item.cents end).sum()

@step(concurrency: 64) fn price(order :: Order) -> Int = total(order)

@step(concurrency: 2, per: _tenant) fn price_for(_tenant :: String, order :: Order) = total(order)

@workflow fn job(tenant :: String, order :: Order) -> Int do
  if tenant == "" do
    price(order)
  else
    price_for(tenant, order)
  end
end

fn run_job(mode :: String, number :: Int) do
  let order = new_order(number)
  let tenant = if mode == "tenants" do
    "tenant-${number % 50}"
  else
    ""
  end
  if Workflow.await(Workflow.start(order.id, job, tenant, order), 60000) != Ok(total(order)) do
    panic("the job ${order.id} has a wrong result")
  end
end

fn run_batches(mode :: String, size :: Int, until :: Int, done :: Int) -> Int do
  let jobs = for number in done..done + size do
    Job.async(fn -> run_job(mode, number) end)
  end
  for job in jobs do
    Job.await(job).unwrap()
  end
  if Timer.now_ms() >= until do
    done + size
  else
    run_batches(mode, size, until, done + size)
  end
end

fn main() do
  for line in IO.lines() do
    let words = line.split(" ")
    let numbers = words.drop(2).map(fn text -> text.to_int().unwrap() end)
    let start = Timer.now_us()
    let jobs = run_batches(words[0], numbers[0], Timer.now_ms() + numbers[1], 0)
    println("${jobs} ${Timer.now_us() - start}")
  end
end
