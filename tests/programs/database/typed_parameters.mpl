# Typed values as parameters of raw SQL, of Query and of Repo.

struct Order do
  id :: Int
  code :: String
  cents :: Int?
  weight :: Float
  price :: Decimal
  paid :: Bool
  at :: DateTime
  seal :: Bytes
end deriving(Row)

fn codes(db :: PoolHandle, query :: Query) -> String ! String do
  let rows = Repo.all(db, Query.order_by(query, :id, :asc))?
  Ok(String.join(List.map(rows, fn row -> Map.get(row, "code") end), " "))
end

fn type_of(db :: PoolHandle, values :: List<String>) -> String ! String do
  Ok(Map.get(List.head(Pool.query(db, "SELECT typeof($1) AS t", values)?), "t"))
end

# A parameter without an annotation is still a String.
fn by_code(code) do
  Query.where(Query.from("orders"), :code, code)
end

fn main() do
  let db = Pool.open("sqlite::memory:", 1, 1, 1000)?
  Migration.create_table(db, "orders", [
    "id:INTEGER:PRIMARY KEY",
    "code:TEXT",
    "cents:INTEGER",
    "weight:REAL",
    "price:TEXT",
    "paid:BOOLEAN",
    "at:TIMESTAMPTZ",
    "seal:BLOB"
  ])?
  let at = DateTime.from_unix_ms(86_400_000)?
  let price = String.to_decimal("1.50").unwrap()
  let seal = Bytes.from_list([0, 255])
  let insert = "INSERT INTO orders VALUES ($1, $2, $3, $4, $5, $6, $7, $8)"
  Pool.execute(db, insert, [1, "007", Some(50), 0.1 + 0.2, price, true, at, seal])?
  Repo.insert(db, "orders", %{"id" => 2, "code" => "7", "cents" => None, "paid" => false})?
  Repo.insert(db, "orders", id: 3, code: "x", cents: 9000)?
  Repo.update(db, "orders", 3, %{"paid" => 1 < 2})?
  let order = Order.from_row(Repo.get(db, "orders", 1)?)?
  println("${order.code} ${order.cents} ${order.weight} ${order.price} ${order.paid}")
  println("${order.at == at} ${order.seal == seal}")

  let orders = Query.from("orders")
  let ids = [1, 3]
  println(codes(db, Query.where_raw(orders, "coalesce(cents, ?) * 2 < ?", [0, 101]))?)
  println(codes(db, Query.where_raw(orders, "NOT paid", []))?)
  println(codes(db, Query.where_in(orders, :id, ids))?)
  println(codes(db, ids |3> Query.where_not_in(orders, :id))?)
  println(codes(
    db,
    orders
      |> Query.where_between(:cents, List.head(ids), order.cents.unwrap_or(0))
  )?)
  println(codes(db, Query.where_op(orders, :at, :lte, at))?)
  println(codes(db, by_code("7"))?)
  println("${Query.where_or(orders, [:paid, :code, :id], [true, "7", 7])}")
  println("${Expr.value(if order.paid do 1 else 2 end)}")

  for values in [[Sql.value(1)], [Sql.value(1.0)], [Sql.value(price)], [Sql.value(None)], ["1"]] do
    println(type_of(db, values)?)
  end
  let optional = [Some(1), None]
  println("${Pool.query(db, "SELECT typeof($1) AS a, typeof($2) AS b", optional)?}")
  let counts = %{"cents" => 70}
  println(Map.get(Repo.update(db, "orders", 2, counts)?, "cents"))
  println("${ids} ${optional} ${counts}")
  Ok(())
end
