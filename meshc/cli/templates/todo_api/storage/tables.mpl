# Creates the tables if they do not exist.
pub fn create_tables(db :: PoolHandle) -> Int ! String do
  Migration.create_table(db, "todos", [
    "id:BIGSERIAL:PRIMARY KEY",
    "title:TEXT:NOT NULL CHECK (length(title) > 0)",
    "done:BOOLEAN:NOT NULL DEFAULT FALSE",
    "due:TEXT",
    "created_at:TIMESTAMPTZ:NOT NULL"
  ])?
  Migration.create_table(db, "tags", [
    "todo_id:BIGINT:NOT NULL REFERENCES todos ON DELETE CASCADE",
    "name:TEXT:NOT NULL"
  ])?
  Migration.create_index(db, "tags", ["todo_id", "name"], "unique:true")
end
