from Runtime.Registry import database
from Storage.Todos import add_todo

# Runs on one node, once each time the whole cluster starts.
@cluster pub fn welcome() do
  case add_todo(database(), "look around", "") do
    Ok(todo) -> Log.info("created the first todo: ${todo.title}")
    Err(_) -> Log.error("failed to create the first todo")
  end
end
