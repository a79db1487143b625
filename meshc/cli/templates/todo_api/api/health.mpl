from Runtime.Registry import database
from Storage.Todos import count_todos

# Health check: reports whether the database is reachable.
pub fn handle_health(request :: Request) -> Response do
  case count_todos(database()) do
    Ok(count) -> HTTP.response(200, "{\"status\":\"ok\",\"todos\":${count}}")
    Err(reason) -> do
      Log.error(reason)
      HTTP.response(503, json { status: "no database" })
    end
  end
end
