# Selects single rows by primary key. The arguments are the number of actors that share the work,
# the database URL and the query. `Probe.size()` is the total number of queries.
fn queries(pool :: PoolHandle, sql :: String, left :: Int) -> Int ! String do
  if left == 0 do
    Ok(0)
  else
    let id = "${left % 1000 + 1}"
    let rows = Pool.query(pool, sql, [id])?
    if Map.get(List.head(rows), "id") == id do
      queries(pool, sql, left - 1)
    else
      Err("another row")
    end
  end
end

fn measure(actors :: Int, url :: String, sql :: String) -> () ! String do
  let pool = Pool.open(url, 10, 10, 60000)?
  let each = Math.max(Probe.size() / actors, 1)
  let _ = queries(pool, sql, 100)?
  let began = Probe.clock()
  let results = Job.map(Range.to_list(0..actors), fn _ -> queries(pool, sql, each) end)
  let took = Probe.clock() - began
  for result in results do
    case result do
      Ok(Ok(_)) -> ()
      _ -> panic("${result}")
    end
  end
  Probe.record(each * actors, took)
  Ok(())
end

fn main() do
  let arguments = Env.args()
  let actors = case String.to_int(List.get(arguments, 0)) do
    Some(n) -> n
    None -> panic("no number")
  end
  case measure(actors, List.get(arguments, 1), List.get(arguments, 2)) do
    Ok(_) -> ()
    Err(reason) -> panic(reason)
  end
end
