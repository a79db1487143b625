# Read many rows from SQLite into structs.
struct User do
  id :: Int
  name :: String
  score :: Float
  age :: Int
end deriving(Row)

fn run(n :: Int) -> String ! String do
  let db = Pool.open("sqlite::memory:", 1, 1, 1000)?
  Pool.execute(
    db,
    "CREATE TABLE users AS WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < ${n}) SELECT i AS id, 'user ' || i AS name, i / 4.0 AS score, i % 80 AS age FROM s",
    []
  )?
  let users = for row in Pool.query(db, "SELECT * FROM users", [])? do
    User.from_row(row)?
  end
  Pool.close(db)
  Ok("${users.map(fn user -> user.age end).sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
