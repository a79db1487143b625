# A node with many entities of one type, controlled through stdin like `../bank`.
#
# `../view_upgrade.py` derives the builds with a view from this one.

@python("probes.install", :here) fn install_probes(holds_fill :: Bool)
@python("probes.record", :here) fn record(event :: String)
@python("probes.start_call", :here) fn start_call(kind :: String, key :: String) -> String
@python("probes.set_flag", :here) fn set_flag(name :: String, value :: Bool)
@python("probes.flag", :here) fn flag(name :: String) -> Bool
@python("probes.report", :here) fn report(name :: String) -> String

let has_view = false

let clients = 4

# The keys of a client are equal modulo this number. Most keys belong to no client.
let stride = 256

struct Shelf do
  number :: Int
end

struct Stock do
  units :: Int
  shelf :: Shelf
end

struct Stocked do
  units :: Int
end deriving(Eq, Display, Row)

fn row_of(stock :: Stock) -> Stocked? do
  if stock.units % 4 == 0 do
    None
  else
    Some(Stocked { units: stock.units })
  end
end

@entity service Item do
  fn init(key :: Int) = Stock {
    units: key,
    shelf: Shelf { number: key % 10 }
  }

  call Add() :: Stock? do |stock|
    let added = %{stock | units: stock.units + 1}
    (added, Some(added))
  end

  call Remove() :: Stock? do |stock|
    Service.delete()
    (stock, None)
  end
end

# Returns whether a build can have `found` as the row for `stock`. One omits the multiples of 5.
fn is_possible(found :: List<String>, stock :: Stock?) = case stock do
  None -> found == []
  Some(Stock { units }) -> [4, 5].any(fn omitted ->
    found == ["${units}"].filter(fn _ -> units % omitted != 0 end)
  end)
end

# Queries the row of `key`, whose state is `stock`.
fn query(key :: Int, stock :: Stock?) do
  let name = start_call("query", "${key}")
  let sql = "SELECT units FROM stocked WHERE key = $1"
  let result = case Pool.query(Entity.database(), sql, ["${key}"]) do
    Ok(rows) -> do
      let found = rows.map(fn row -> row["units"] end)
      if is_possible(found, stock) do
        "${rows.length()}"
      else
        "Stale ${found}, expected ${stock.and_then(row_of)}"
      end
    end
    Err(text) when text.contains("the view stocked is incomplete") -> "Incomplete"
    Err(text) -> "Failed ${Json.encode(text)}"
  end
  record("end ${name} ${result}")
end

# A failed call can take effect later, so the client then stops.
fn client(first_key :: Int, items :: Int) do
  while flag("load") do
    let key = first_key + stride * Random.int(0..Math.min(items / stride, 20))
    let write = Random.pick([Item.add, Item.add, Item.add, Item.remove]).unwrap()
    let name = start_call("write", "${key}")
    case Service.attempt(fn -> write(key) end) do
      Ok(stock) -> do
        record("end ${name} 0")
        # A query waits for an incomplete view, so the other clients keep up the load.
        if has_view and first_key % 2 == 0 do
          query(key, stock)
        end
      end
      Err(error) -> do
        record("end ${name} ${error}")
        break
      end
    end
    Timer.sleep(Random.int(1..Env.get_int("CLIENT_PAUSE_MS", 10)))
  end
end

fn concurrently<T>(numbers :: Range, body :: Fun(Int) -> T) -> String do
  for job in numbers.to_list().map(fn n -> Job.async(fn -> body(n) end) end) do
    Job.await(job).unwrap()
  end
  "done"
end

fn int(text :: String) = text.to_int().unwrap()

fn run(words :: List<String>) -> String do
  case words do
    ["flag", name, value] -> "${set_flag(name, value == "on")}"
    ["report", name] -> report(name)
    ["create", first, limit] -> concurrently(int(first)..int(limit), fn key ->
      Service.attempt(fn -> Item.add(key) end)
    end)
    ["remove", first, limit] -> concurrently(int(first)..int(limit), fn key ->
      Service.attempt(fn -> Item.remove(key) end)
    end)
    ["load", run, items] -> concurrently(0..clients, fn n ->
      client(int(run) * clients + n, int(items))
    end)
    _ -> panic("unknown command ${words}")
  end
end

actor command(line :: String) do
  let words = line.split(" ")
  case Job.await(Job.async(fn -> run(words.drop(1)) end)) do
    Ok(result) -> println("${words[0]} ok ${result}")
    Err(text) -> println("${words[0]} failed ${text}")
  end
end

fn main() do
  install_probes(Env.get("HOLD_FILL", "") != "")
  if Node.start(Env.get("NODE", ""), "a cookie for tests") != 0 do
    panic("cannot start the node")
  end
  for line in IO.lines() do
    spawn(command, line)
  end
end
