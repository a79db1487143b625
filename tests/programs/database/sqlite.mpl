# In a program without other processes, database calls run inline.

fn count_ripe(path :: String) -> Int ! String do
  let db = Sqlite.open(path)?
  let _ = Sqlite.execute(
    db,
    "create table if not exists plum (id integer primary key, ripe text)",
    []
  )?
  let added = Sqlite.execute(db, "insert into plum (ripe) values (?), (?)", ["yes", "no"])?
  let rows = Sqlite.query(db, "select id, ripe from plum where ripe = ?", ["yes"])?
  println("added ${added}, first ripe id ${Map.get(List.head(rows), "id")}")
  Sqlite.close(db)
  Ok(List.length(rows))
end

struct Plum do
  id :: Int
  weight :: Float
  ripe :: Bool
  note :: Option<String>
end deriving(Row)

fn weigh(db :: SqliteConn) -> Int ! String do
  let _ = Sqlite.execute(
    db,
    "create table plum (id integer primary key, weight real, ripe, note)",
    []
  )?
  let _ = Sqlite.begin(db)?
  let _ = Sqlite.execute(db, "insert into plum values (1, ?, 'yes', null)", ["12"])?
  let _ = Sqlite.commit(db)?
  let _ = Sqlite.begin(db)?
  let _ = Sqlite.execute(db, "delete from plum", [])?
  let _ = Sqlite.rollback(db)?
  for row in Sqlite.query(db, "select * from plum; -- all", [])? do
    println("${row}")
    case Plum.from_row(row) do
      Ok(plum) -> println("${plum.weight + 0.5} ${plum.ripe} ${plum.note}")
      Err(reason) -> println(reason)
    end
  end
  Sqlite.execute(db, "insert into plum (id) values (?)", ["1"])
end

fn main() do
  println("${count_ripe(":memory:")}")
  println("${count_ripe("/nonexistent/plums")}")
  case Sqlite.open(":memory:") do
    Ok(db) -> println("${weigh(db)}")
    Err(reason) -> println(reason)
  end
end
