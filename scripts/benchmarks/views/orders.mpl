# The workloads of `./scripts/bench views`. Arguments: MODE ORDERS CALLERS MILLISECONDS
#
# For each line of input, the program measures once, and prints a count and its microseconds. In the
# modes `fill` and `query`, the line is the query.

struct Line do
  product :: String
  quantity :: Int
  cents :: Int
end

struct Contents do
  customer :: String
  address :: String
  lines :: List<Line>
  placed :: DateTime
  done :: Bool
end

struct OpenOrder do
  customer :: String
  cents :: Int
  placed :: DateTime
end deriving(Row)

fn total(order :: Contents) = order.lines.map(fn line -> line.quantity * line.cents end).sum()

# A number below `limit` that looks random, but is the same in every run.
fn pick(seed :: Int, limit :: Int) do
  let mixed = (seed + 12345) * 48271 % 2147483647
  mixed * mixed % 2147483629 % limit
end

# An order has 1 to 6 lines, and was placed within a year. Three in ten are open.
fn sample(number :: Int) -> Contents do
  let seed = 32 * number
  let lines = for n in 0..1 + pick(seed, 6) do
    Line {
      product: "product-${pick(seed + 8 + n, 800)}",
      quantity: 1 + pick(seed + 16 + n, 3),
      cents: 199 + pick(seed + 24 + n, 3000)
    }
  end
  Contents {
    customer: "customer-${pick(seed + 1, 9000)}@example.com",
    address: "${1 + pick(seed + 2, 300)} Street ${pick(seed + 3, 5000)}",
    lines: lines,
    placed: DateTime.from_unix_ms(1767225600000 + 1000 * pick(seed + 4, 31536000)).unwrap(),
    done: pick(seed + 5, 10) >= 3
  }
end

@entity service Order do
  fn init(_id :: String) = sample(0)

  @index(placed)
  fn view(order) -> OpenOrder? do
    if order.done do
      None
    else
      Some(OpenOrder {
        customer: order.customer,
        cents: total(order),
        placed: order.placed
      })
    end
  end

  cast Place(order :: Contents) do |_old|
    order
  end

  # This changes the view's row, including its indexed column, which is the most expensive case.
  cast Reorder() do |order|
    let first = order.lines.head()
    let lines = order.lines.set(0, %{first | quantity: first.quantity % 3 + 1})
    %{order | lines: lines, placed: DateTime.add(order.placed, 1, :second), done: false}
  end

  call Get() :: Contents do |order|
    (order, order)
  end
end

fn key(number :: Int) = "order-${number}"

# Call `step` for each number below `count`, with 250 callers.
fn for_all<T>(count :: Int, step :: Fun(Int) -> T) -> List<T> do
  let jobs = for first in 0..250 do
    Job.async(fn ->
      for n in 0..(count + 249 - first) / 250 do
        step(first + 250 * n)
      end
    end)
  end
  jobs.flat_map(fn job -> Job.await(job).unwrap() end)
end

fn place(count :: Int) = for_all(count, fn n -> Order.place(key(n), sample(n)) end).length()

# Call `step` at least once, and until the time `until`. Return the number of calls.
fn repeat(step :: Fun(Int) -> (), until :: Int, calls :: Int) -> Int do
  step(calls)
  if Timer.now_ms() >= until do
    calls + 1
  else
    repeat(step, until, calls + 1)
  end
end

fn reorder(count :: Int, callers :: Int, ms :: Int) -> Int do
  let until = Timer.now_ms() + ms
  let jobs = for caller in 0..callers do
    Job.async(fn ->
      repeat(fn n -> Order.reorder(key((caller * 131 + 7 * n) % count)) end, until, 0)
    end)
  end
  jobs.map(fn job -> Job.await(job).unwrap() end).sum()
end

# The query without a view. It returns the keys and the times of the matching orders.
fn scan(last :: String?) -> List<(String, DateTime)> do
  let keys = Order.keys(last, 1000)
  let orders = for_all(keys.length(), fn n -> (keys[n], Order.get(keys[n])) end)
  let matches = for (id, order) in orders when not order.done and total(order) > 10000 do
    (id, order.placed)
  end
  if keys == [] do
    []
  else
    matches ++ scan(Some(keys.last()))
  end
end

fn query(pool :: PoolHandle, sql :: String, ms :: Int) -> Int do
  repeat(fn _ -> discard(Pool.query(pool, sql, ["10000"]).unwrap()) end, Timer.now_ms() + ms, 0)
end

fn discard(_) = ()

fn main() do
  let mode = Env.args()[0]
  let numbers = Env.args().drop(1).map(fn text -> text.to_int().unwrap() end)
  let (count, callers, ms) = (numbers[0], numbers[1], numbers[2])
  let plain = Pool.open(Env.get("MESH_STORE", ""), 0, 1, 10000).unwrap()
  if mode == "calls" do
    discard(place(count))
  end
  println("ready")
  for line in IO.lines() do
    let start = Timer.now_us()
    let result = case mode do
      "place" -> place(count)
      "calls" -> reorder(count, callers, ms)
      "scan" -> scan(None).sort_by(fn ((_, placed)) -> -DateTime.to_unix_ms(placed) end).length()
      "fill" -> Pool.query(Entity.database(), line, ["10000"]).unwrap().length()
      _ when line.contains("plain_order") -> query(plain, line, ms)
      _ -> query(Entity.database(), line, ms)
    end
    println("${result} ${Timer.now_us() - start}")
  end
end
