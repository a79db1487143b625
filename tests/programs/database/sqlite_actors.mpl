# Processes share a connection. A query blocks only the calling process.

actor forgetful(db :: SqliteConn) do
  let _ = Sqlite.query(
    db,
    "with recursive n(i) as (select 1 union all select i + 1 from n) select count(*) from n",
    []
  )
  println("never")
end

fn pick(db :: SqliteConn) -> Int ! String do
  let _ = Sqlite.execute(db, "create table plum (id integer primary key, weight integer)", [])?
  let picked = Job.map(Range.to_list(1..51), fn n ->
    Sqlite.execute(db, "insert into plum (weight) values (?)", ["${n}"])
  end)
  println("${List.head(picked)}")
  Ok(List.length(picked))
end

fn weigh(db :: SqliteConn) -> String ! String do
  let heavy = Sqlite.query(db, "select weight from plum where weight = ?", ["50"])?
  println("${heavy}")
  let sums = Sqlite.query(db, "select sum(weight) as total from plum", [])?
  Ok(Map.get(List.head(sums), "total"))
end

fn main() do
  case Sqlite.open(":memory:") do
    Ok(db) ->
      println("${pick(db)}")
      let endless = spawn(forgetful, db)
      Timer.sleep(5)
      Process.exit(endless, "kill")
      println("${weigh(db)}")
      Sqlite.close(db)
      println("${Sqlite.query(db, "select 1", [])}")
    Err(reason) -> println(reason)
  end
end
