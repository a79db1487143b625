##! A periodic job that creates future partitions and drops expired ones.

from Services.Registry import current_pool

pub fn prepare_partitions(pool :: PoolHandle) -> Int ! String do
  Pg.create_daily_partitions_ahead(pool, "events", 3)
end

fn longest_retention(pool :: PoolHandle) -> Int ! String do
  let rows = Repo.all(
    pool,
    Query.from("project_settings")
      |> Query.select_max(:retention_days)
  )?
  case String.to_int(Map.get(List.head(rows), "max")) do
    Some(days) -> Ok(days)
    None -> Ok(90)
  end
end

pub fn drop_old(pool :: PoolHandle) -> Int ! String do
  let old = Pg.list_daily_partitions_before(pool, "events", longest_retention(pool)?)?
  for partition in old do
    Pg.drop_partition(pool, partition)?
    println("[lookout] dropped #{partition}")
  end
  Ok(List.length(old))
end

fn drop_sessions(pool :: PoolHandle) -> Int ! String do
  let over = Expr.lt(Expr.column("expires_at"), Expr.fn_call("now", []))
  let gone = Repo.delete_where_returning(
    pool,
    "sessions",
    Query.from("sessions")
      |> Query.where_expr(over)
  )?
  Ok(List.length(gone))
end

fn clean(pool :: PoolHandle) -> Int ! String do
  let _ = prepare_partitions(pool)?
  let partitions = drop_old(pool)?
  let sessions = drop_sessions(pool)?
  Ok(partitions + sessions)
end

actor retention_job(every :: Int) do
  case clean(current_pool()) do
    Ok(_) -> ()
    Err(reason) -> IO.eprintln("[lookout] nothing was cleaned: ${reason}")
  end
  Timer.sleep(every)
  retention_job(every)
end
