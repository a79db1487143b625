fn describe(value :: DbValue) -> String do
  case value do
    Text(text) -> "text ${text}."
    Binary(data) -> "binary ${Hex.encode(data)}."
    Null -> "null"
  end
end

fn show(rows :: List<Map<String, DbValue>>) do
  for row in rows do
    println(String.join(List.map(Map.values(row), describe), " "))
  end
end

fn main() do
  let url = Env.args().last()
  let pool = Pool.open(url, 1, 1, 5000)?
  Pool.execute(pool, "CREATE TABLE files (id INTEGER, name TEXT, body BYTEA)", [])?
  let insert = "INSERT INTO files VALUES ($1, $2, $3)"
  let data = Binary(Bytes.from_list([0, 255, 39]))
  println("${Pool.execute_values(pool, insert, [Text("1"), Text("it's"), data])}")
  Pool.execute_values(pool, insert, [Text("2"), Text(""), Binary("".to_bytes())])?
  Pool.execute_values(pool, insert, [Text("3"), Null, Binary("abc".to_bytes())])?
  # The String of a NULL is empty text once it is wrapped.
  Pool.execute_values(pool, insert, [Text("4"), Text(Sql.null()), DbValue.Null])?
  show(Pool.query_values(pool, "SELECT * FROM files ORDER BY id", [])?)
  show(Pool.query_values(pool, "SELECT id FROM files WHERE body = $1", [data])?)
  println("${Pool.query_values(pool, "SELECT * FROM absent", []).is_err()}")
  println("${Pool.execute_values(pool, insert, [Null]).is_err()}")
  let conn = Pool.checkout(pool)?
  println("${Pg.execute_values(conn, "DELETE FROM files WHERE id > $1", [Text("1")])}")
  show(Pg.query_values(conn, "SELECT name, body FROM files", [])?)
  Ok(())
end
