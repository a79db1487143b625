# A node of `./scripts/bench capacity`. Each line of stdin is `OPERATION CALLERS EACH MS`: every caller
# starts at a random time within MS milliseconds, and performs the operation EACH times.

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

struct Receipt do
  reference :: String
  cents :: Int
end

struct Purchases do
  cents :: Int
  latest :: Order?
end

let customers = 1000

fn address(number :: Int) = "customer-${number}@example.com"

fn any_customer() = address(Random.int(0..customers))

fn new_order() -> Order do
  let items = for _ in 0..Random.int(1..9) do
    Item {
      sku: "sku-${Random.int(0..100000)}",
      quantity: Random.int(1..10),
      cents: Random.int(100..50000)
    }
  end
  Order {
    id: Crypto.uuid4(),
    customer: any_customer(),
    items
  }
end

fn total(order :: Order) = order.items.map(fn item -> item.quantity * item.cents end).sum()

fn with_order(purchases :: Purchases, order :: Order) = Purchases {
  cents: purchases.cents + total(order),
  latest: Some(order)
}

@entity service Customer do
  fn init(_address :: String) = Purchases {
    cents: 0,
    latest: None
  }

  call Place(order :: Order) :: Int do |purchases|
    (with_order(purchases, order), total(order))
  end

  cast Accept(order :: Order) do |purchases|
    with_order(purchases, order)
  end

  call Give(to :: String, order :: Order) :: Int do |purchases|
    Customer.accept(to, order)
    (with_order(purchases, order), total(order))
  end

  call Reorder(ms :: Int, order :: Order) :: Int do |purchases|
    Customer.accept(Service.key(), %{order | id: Crypto.uuid4()}, after: ms)
    (with_order(purchases, order), total(order))
  end
end

fn receipt(order :: Order) = Receipt {
  reference: Crypto.uuid4(),
  cents: total(order)
}

@step fn process(order :: Order) -> Receipt = receipt(order)

@workflow fn checkout(order :: Order) -> Int do
  let amounts = for _ in 0..5 do
    process(order).cents
  end
  amounts.sum() / 5
end

@step(concurrency: 64) fn process_limited(order :: Order) -> Receipt = receipt(order)

@workflow fn job(order :: Order) -> Int = process_limited(order).cents

fn tokens() -> Stream<String> = Stream.of("tokens")

@step fn talk() do
  for _ in 0..100 do
    Timer.sleep(20)
    Workflow.emit(tokens(), "${Random.int(0..10000000)} ")
  end
  ()
end

@workflow fn answer() = talk()

fn read_answer() -> Bool do
  let events = for event in Workflow.read(
    Workflow.start(Crypto.uuid4(), answer),
    tokens(),
    0,
    60000
  ) do
    event.unwrap()
  end
  events.length() == 100
end

fn perform(operation :: String) -> Bool do
  let order = new_order()
  let cents = total(order)
  case operation do
    "call" -> Customer.place(order.customer, order) == cents
    "id" -> Customer.place(order.customer, order, id: order.id) == cents
    "create" -> Customer.place(order.id, order) == cents
    "cast" -> Customer.give(order.customer, any_customer(), order) == cents
    "timer" -> Customer.reorder(order.customer, Random.int(500..1500), order) == cents
    "run" -> Workflow.await(Workflow.start(order.id, checkout, order), 60000) == Ok(cents)
    "job" -> Workflow.await(Workflow.start(order.id, job, order), 60000) == Ok(cents)
    "stream" -> read_answer()
    _ -> false
  end
end

fn call_repeatedly(operation :: String, each :: Int, ms :: Int) do
  Timer.sleep(Random.int(0..ms + 1))
  for _ in 0..each do
    if !perform(operation) do
      panic("the operation ${operation} has a wrong result")
    end
  end
  ()
end

fn concurrently<A>(count :: Int, body :: Fun(Int) -> A) -> String do
  let jobs = for number in 0..count do
    Job.async(fn -> body(number) end)
  end
  let failed = jobs.map(fn job -> Job.await(job) end).filter(fn result -> result.is_err() end)
  "failed ${failed.length()}"
end

fn main() do
  if Node.start(Env.args()[0], "a cookie for the benchmark") != 0 do
    panic("cannot start the node")
  end
  println("ready ${Node.self()}")
  for line in IO.lines() do
    let words = line.split(" ")
    let numbers = words.drop(1).map(fn text -> text.to_int().unwrap() end)
    if words[0] == "customers" do
      println(
        concurrently(customers, fn number -> Customer.place(address(number), new_order()) end)
      )
    else
      println(
        concurrently(numbers[0], fn _ -> call_repeatedly(words[0], numbers[1], numbers[2]) end)
      )
    end
  end
end
