pub fn database_path() -> String do
  let directory = Env.get("DATA_DIR", ".")
  Env.get("TODO_DB", "${directory}/todos.sqlite3")
end

pub fn port() -> Int do
  Env.get_int("PORT", 8080)
end

# The maximum number of write requests per client in each window.
pub fn write_limit() -> Int do
  Env.get_int("WRITE_LIMIT", 5)
end

pub fn window_ms() -> Int do
  Env.get_int("WINDOW_MS", 10000)
end
