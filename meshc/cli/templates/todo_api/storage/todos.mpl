##! SQL queries. Each change is a single statement, so it is atomic. Use `Repo.transaction` for
##! changes that need several statements.

from Types.Todo import Todo, TodoError, Filter

pub fn count_todos(db :: PoolHandle) -> String ! String do
  let rows = Pool.query(db, "SELECT count(*) AS todos FROM todos", [])?
  Ok(Map.get(List.head(rows), "todos"))
end

pub fn list_todos(db :: PoolHandle, filter :: Filter) -> List<Todo> ! String do
  let condition = case filter do
    All -> "TRUE"
    Open -> "NOT done"
    Done -> "done"
  end
  let rows = Pool.query(db, "SELECT * FROM todos WHERE ${condition} ORDER BY id", [])?
  Ok(for row in rows do
    Todo.from_row(row)?
  end)
end

# Runs a statement and returns its first row as a todo, or `NotFound`.
fn one(db :: PoolHandle, id :: Int, sql :: String, values :: List<String>) -> Todo ! TodoError do
  case Pool.query(db, sql, values)? do
    row :: _ -> Ok(Todo.from_row(row)?)
    _ -> Err(NotFound(id))
  end
end

pub fn find_todo(db :: PoolHandle, id :: Int) -> Todo ! TodoError do
  one(db, id, "SELECT * FROM todos WHERE id = $1", [Sql.value(id)])
end

pub fn add_todo(db :: PoolHandle, title :: String, due :: String) -> Todo ! TodoError do
  let now = Sql.value(DateTime.utc_now())
  let sql = "INSERT INTO todos (title, due, created_at) VALUES ($1, NULLIF($2, ''), $3) RETURNING *"
  one(db, 0, sql, [title, due, now])
end

pub fn rename_todo(db :: PoolHandle, id :: Int, title :: String) -> Todo ! TodoError do
  one(db, id, "UPDATE todos SET title = $1 WHERE id = $2 RETURNING *", [title, Sql.value(id)])
end

pub fn toggle_todo(db :: PoolHandle, id :: Int) -> Todo ! TodoError do
  one(db, id, "UPDATE todos SET done = NOT done WHERE id = $1 RETURNING *", [Sql.value(id)])
end

# Also deletes the todo's tags.
pub fn delete_todo(db :: PoolHandle, id :: Int) -> Int ! TodoError do
  let todo = one(db, id, "DELETE FROM todos WHERE id = $1 RETURNING *", [Sql.value(id)])?
  Ok(todo.id)
end

pub fn tag_todo(db :: PoolHandle, id :: Int, name :: String) -> List<String> ! TodoError do
  let sql = "INSERT INTO tags (todo_id, name) SELECT id, $2 FROM todos WHERE id = $1 ON CONFLICT DO NOTHING"
  let _ = Pool.execute(db, sql, [id, name])?
  let _ = find_todo(db, id)?
  Ok(tags_of(db, id)?)
end

pub fn tags_of(db :: PoolHandle, id :: Int) -> List<String> ! String do
  let rows = Pool.query(db, "SELECT name FROM tags WHERE todo_id = $1 ORDER BY name", [id])?
  Ok(List.map(rows, fn row -> Map.get(row, "name") end))
end

pub fn tag_counts(db :: PoolHandle) -> Map<String, Int> ! String do
  let sql = "SELECT name, count(*) AS uses FROM tags GROUP BY name ORDER BY uses DESC, name"
  let rows = Pool.query(db, sql, [])?
  Ok(
    List.reduce(rows, %{}, fn counts, row ->
      Map.put(counts, Map.get(row, "name"), String.to_int(Map.get(row, "uses")).unwrap_or(0))
    end)
  )
end
