# Run short PostgreSQL queries. The server's time is not counted.
let db = Pool.open(Env.get("DATABASE_URL", ""), 1, 1, 5000).unwrap()

fn run(n :: Int) -> String ! String do
  let sizes = for i in 0..n do
    Pool.query(db, "SELECT $1::int AS id, 'user ' || $1::int AS name", [i])?
      .head()
      .get("name")
      .length()
  end
  Ok("${sizes.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
