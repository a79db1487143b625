struct Tea do
  id :: Int
  name :: String
end deriving(Row, Schema, Debug)

struct Shop do
  table "stores"
  primary_key :code
  code :: String
end deriving(Row, Schema, Debug)

fn load<R, K>(pool, key :: K) -> R ! String where R: Row, R: Schema do
  println("${R.__fields__()}")
  R.from_row(Repo.get_by(pool, R.__table__(), R.__primary_key__(), key)?)
end

fn main() do
  let pool = Pool.open("sqlite::memory:", 1, 1, 1000)?
  Pool.execute(pool, "CREATE TABLE teas AS SELECT 7 AS id, 'assam' AS name", [])?
  Pool.execute(pool, "CREATE TABLE stores AS SELECT '007' AS code", [])?
  let tea :: Tea = load(pool, 7)?
  let shop :: Shop = load(pool, "007")?
  println("${tea} ${shop}")
  Ok(())
end
