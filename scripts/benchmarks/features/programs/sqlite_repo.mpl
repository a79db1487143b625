# Insert, read and update SQLite rows through Repo and Query.
fn run(n :: Int) -> String ! String do
  let db = Pool.open("sqlite::memory:", 1, 1, 1000)?
  Pool.execute(db, "CREATE TABLE teas (id INTEGER PRIMARY KEY, name TEXT, price INTEGER)", [])?
  let sizes = for i in 1..n do
    Repo.insert(db, "teas", %{"name" => "tea ${i}", "price" => "5"})?
    Repo.update(db, "teas", i, %{"price" => i % 9})?
    let recent = Query.from("teas")
      |> Query.where_op(:id, :gt, i - 3)
      |> Query.order_by(:id, :asc)
    Repo.all(db, recent)?.length()
  end
  Pool.close(db)
  Ok("${sizes.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
