# SQL parameters, changesets and ids keep their text. The expected output is that of 0.6.0.

struct Price do
  cents :: Int
  rate :: Decimal
end deriving(Row)

fn key_for(user) -> String do
  let handler = fn request -> HTTP.response(200, HTTP.idempotency_key(request, user)) end
  let router = HTTP.on_post(HTTP.router(), "/", handler)
  HTTP.dispatch(router, "POST", "/", "", %{"Idempotency-Key" => "k"}).body
end

fn main() -> () ! String do
  println(
    "${[6.0, -0.0, 1.0e20, 1.5e-7].map(fn x -> Sql.value(x) end)} ${Sql.value([6.0, 1.5e-7])}"
  )
  let db = Sqlite.open(":memory:")?
  Sqlite.execute(db, "CREATE TABLE t (cents INTEGER, rate NUMERIC, note TEXT)", [])?
  Sqlite.execute(db, "INSERT INTO t VALUES (?, ?, ?)", [6.0, 1.5e-7, 6.0])?
  let rows = Sqlite.query(db, "SELECT * FROM t", [])?
  println("${rows} ${rows.map(Price.from_row)}")
  let input = %{"a" => "6.0", "b" => "1e20"}
  let types = ["a:DOUBLE PRECISION", "b:DOUBLE PRECISION"]
  println("${Changeset.changes(Changeset.cast_with_types(%{}, input, [:a, :b], types))}")
  println("${key_for(6.0)} ${key_for((1.5e-7, "a"))}")
  let name :: Name<Int> = Name.of("a\"b")
  println("${name} ${Query.from("t").where(:note, "a\"b").where(:cents, 6.0)}")
  Ok(())
end
