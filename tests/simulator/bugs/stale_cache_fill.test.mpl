# Bug: a cache-aside reader stores the price that it has read from the database, even if an editor
# has changed the price and invalidated the entry since. The cache then serves the old price forever.
#
# Fault: the reader's fill is delayed until after the invalidation, for example by a pause, a
# partition or a failover of the cache entry.
#
# Fix: a miss returns the generation of the entry, and each invalidation increments it. The cache
# ignores a fill from an earlier generation, as memcached does with leases.
#
# Symptom: the cache serves an old price

import Harness

let fixed = false

struct Entry do
  generation :: Int
  cents :: Int?
end

@entity service PriceCache do
  fn init(_product :: Int) = Entry {
    generation: 0,
    cents: None
  }

  call Lookup() :: Entry do |entry|
    (entry, entry)
  end

  cast Fill(generation :: Int, cents :: Int) do |entry|
    if fixed and generation != entry.generation do
      entry
    else
      %{entry | cents: Some(cents)}
    end
  end

  cast Invalidate() do |entry|
    Entry {
      generation: entry.generation + 1,
      cents: None
    }
  end
end

fn query(sql :: String, params :: List<String>) do
  let db = Pool.open("sqlite:${Sim.shared("catalog.db")}", 1, 1, 5000)?
  let rows = Pool.query(db, sql, params)
  Pool.close(db)
  rows
end

fn price(product :: Int) -> Int ! String do
  let entry = PriceCache.lookup(product)
  case entry.cents do
    Some(cents) -> Ok(cents)
    None ->
      let rows = query("SELECT cents FROM prices WHERE product = $1", ["${product}"])?
      let cents = rows.head().get("cents").to_int().unwrap()
      PriceCache.fill(product, entry.generation, cents)
      Ok(cents)
  end
end

fn add_product(product :: Int, cents :: Int) -> Int ! String do
  query("INSERT INTO prices VALUES ($1, $2) ON CONFLICT DO NOTHING", ["${product}", "${cents}"])?
  Ok(cents)
end

fn set_price(product :: Int, cents :: Int) -> Int ! String do
  query("UPDATE prices SET cents = $2 WHERE product = $1", ["${product}", "${cents}"])?
  PriceCache.invalidate(product)
  Ok(cents)
end

# Repeat a request until it succeeds. All requests are idempotent.
fn request(action :: Fun() -> Int ! String) -> Int do
  case Harness.retry(action) do
    Ok(cents) -> cents
    Err(_) ->
      Timer.sleep(100)
      request(action)
  end
end

# An editor lists a product and soon corrects its price, while a customer views it.
fn launch(product :: Int) do
  request(fn -> add_product(product, 500) end)
  let customer = Job.async(fn -> request(fn -> price(product) end) end)
  Timer.sleep(Random.int(300..1500))
  request(fn -> set_price(product, 450) end)
  Job.await_timeout(customer, 300000).unwrap()
  Sim.note("launched", "${product}")
end

fn start_launch(product :: Int) do
  let _ = Job.async(fn -> launch(product) end)
  ()
end

test("customers see the corrected price") do
  Sim.run(fn ->
    query("CREATE TABLE prices (product BIGINT PRIMARY KEY, cents BIGINT)", []).unwrap()
    Harness.start(Harness.serve)
    Harness.retry(fn -> PriceCache.lookup(0) end)
    Timer.sleep(4000)
    let count = Harness.during_chaos(15000, start_launch)
    Sim.eventually("all launches finish", 180000, fn ->
      Sim.history("launched").length() == count
    end)
    for product in 1..(count + 1) do
      let cents = request(fn -> price(product) end)
      if cents != 450 do
        panic("the cache serves an old price: ${cents} cents for product ${product}")
      end
    end
  end)
end
