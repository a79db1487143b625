fn kind(value) do
  case value do
    Text(_) -> "text"
    Binary(_) -> "binary"
    Null -> "null"
  end
end

fn main() do
  let db = Sqlite.open(":memory:")?
  Sqlite.execute(db, "CREATE TABLE files (size REAL, body BLOB)", [])?
  let values = [Text("1.5"), Binary("abc".to_bytes())]
  println("${Sqlite.execute_values(db, "INSERT INTO files VALUES (?, ?)", values)}")
  let row = Sqlite.query_values(db, "SELECT size, body, ? AS other FROM files", [Null])?.head()
  println("${List.map(Map.values(row), kind)} ${row.get("size") == Text("1.5")}")
  # Without an expected type, the name is that of `Frame`.
  println("${[Text(json { a: 1 }), Close("b")]} ${List.map(["c"], Text)}")
  Ok(())
end
