# Insert rows into SQLite in a transaction, and read each one by its key.
struct User do
  id :: Int
  name :: String
  score :: Float
end deriving(Row)

fn run(n :: Int) -> String ! String do
  let db = Pool.open("sqlite::memory:", 1, 1, 1000)?
  Pool.execute(db, "CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT, score REAL)", [])?
  Repo.transaction(db, fn tx ->
    for i in 0..n do
      Repo.execute_raw(tx, "INSERT INTO users VALUES ($1, $2, $3)", [i, "user ${i}", 1.5])?
    end
    Ok(())
  end)?
  let sizes = for i in 0..n do
    User.from_row(Pool.query(db, "SELECT * FROM users WHERE id = $1", [i])?.head())?.name.length()
  end
  Pool.close(db)
  Ok("${sizes.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
