# Read many rows from PostgreSQL into structs. The server's time is not counted.
struct Visit do
  id :: Int
  page :: String
  seconds :: Float
  at :: DateTime
end deriving(Row)

let db = Pool.open(Env.get("DATABASE_URL", ""), 1, 1, 5000).unwrap()

fn run(n :: Int) -> String ! String do
  let sql = "SELECT i AS id, 'page ' || i AS page, i / 4.0::float8 AS seconds, to_timestamp(i) AS at FROM generate_series(1, $1::int) i"
  let visits = for row in Pool.query(db, sql, [n])? do
    Visit.from_row(row)?
  end
  Ok("${visits.map(fn visit -> visit.id end).sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
