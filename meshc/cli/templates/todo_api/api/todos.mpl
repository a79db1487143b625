from Runtime.Registry import database, limiter
from Services.RateLimiter import RateLimiter
from Storage.Todos import list_todos, find_todo, add_todo, rename_todo, toggle_todo, delete_todo, tag_todo, tags_of, tag_counts
from Types.Todo import Todo, TodoError, parse_filter

fn error_response(error :: TodoError) -> Response do
  case error do
    NotFound(id) -> HTTP.response(404, json { error: "no todo ${id}" })
    BadRequest(reason) -> HTTP.response(400, json { error: reason })
    # Log database errors for operators, but do not expose them to clients.
    Storage(reason) -> do
      Log.error(reason)
      HTTP.response(500, json { error: "database error" })
    end
  end
end

fn respond(status :: Int, result :: Todo ! TodoError) -> Response do
  case result do
    Ok(todo) -> HTTP.response(status, Json.encode(todo))
    Err(error) -> error_response(error)
  end
end

fn todo_id(request :: Request) -> Int ! TodoError do
  case Request.param(request, "id") do
    None -> Err(BadRequest("id is missing"))
    Some(text) -> case String.to_int(text) do
      Some(id) -> Ok(id)
      None -> Err(BadRequest("'${text}' is not a valid id"))
    end
  end
end

# Returns a string field of the JSON body, or `""` if it is missing. Rejects NUL characters, which
# PostgreSQL and SQLite do not accept.
fn text_in(request :: Request, name :: String) -> String ! TodoError do
  let text = String.trim(Json.get(Request.body(request), name))
  if String.contains(text, "\0") do
    Err(BadRequest("${name} must not contain NUL characters"))
  else
    Ok(text)
  end
end

fn required(request :: Request, name :: String) -> String ! TodoError do
  case text_in(request, name)? do
    "" -> Err(BadRequest("${name} is missing"))
    text -> Ok(text)
  end
end

fn client_of(request :: Request) -> String do
  case Request.header(request, "X-Client") do
    Some(name) -> name
    None -> "anonymous"
  end
end

# Rate-limiting middleware. GET requests are not limited.
pub fn limit_writes(request :: Request, next) -> Response do
  if Request.method(request) == "GET" or RateLimiter.allow(limiter(), client_of(request)) do
    next(request)
  else
    HTTP.response_with_headers(429, json { error: "slow down" }, %{"Retry-After" => "10"})
  end
end

fn selected(request :: Request) -> List<Todo> ! TodoError do
  let wanted = case Request.query(request, "filter") do
    Some(text) -> text
    None -> "all"
  end
  let filter = parse_filter(wanted)?
  Ok(list_todos(database(), filter)?)
end

pub fn handle_list(request :: Request) -> Response do
  case selected(request) do
    Ok(todos) -> HTTP.response(200, json { todos: todos, count: List.length(todos) })
    Err(error) -> error_response(error)
  end
end

fn created(request :: Request) -> Todo ! TodoError do
  let title = required(request, "title")?
  add_todo(database(), title, text_in(request, "due")?)
end

pub fn handle_create(request :: Request) -> Response do
  respond(201, created(request))
end

fn found(request :: Request) -> Todo ! TodoError do
  find_todo(database(), todo_id(request)?)
end

pub fn handle_get(request :: Request) -> Response do
  respond(200, found(request))
end

fn renamed(request :: Request) -> Todo ! TodoError do
  let id = todo_id(request)?
  rename_todo(database(), id, required(request, "title")?)
end

pub fn handle_rename(request :: Request) -> Response do
  respond(200, renamed(request))
end

fn toggled(request :: Request) -> Todo ! TodoError do
  toggle_todo(database(), todo_id(request)?)
end

pub fn handle_toggle(request :: Request) -> Response do
  respond(200, toggled(request))
end

fn deleted(request :: Request) -> Int ! TodoError do
  delete_todo(database(), todo_id(request)?)
end

pub fn handle_delete(request :: Request) -> Response do
  case deleted(request) do
    Ok(_) -> HTTP.response(204, "")
    Err(error) -> error_response(error)
  end
end

fn tagged(request :: Request) -> List<String> ! TodoError do
  let id = todo_id(request)?
  tag_todo(database(), id, required(request, "tag")?)
end

pub fn handle_tag(request :: Request) -> Response do
  case tagged(request) do
    Ok(tags) -> HTTP.response(201, json { tags: tags })
    Err(error) -> error_response(error)
  end
end

pub fn handle_tags_of(request :: Request) -> Response do
  case todo_id(request) do
    Err(error) -> error_response(error)
    Ok(id) -> case tags_of(database(), id) do
      Ok(tags) -> HTTP.response(200, json { tags: tags })
      Err(reason) -> error_response(Storage(reason))
    end
  end
end

pub fn handle_tags(request :: Request) -> Response do
  case tag_counts(database()) do
    Ok(counts) -> HTTP.response(200, Json.encode(counts))
    Err(reason) -> error_response(Storage(reason))
  end
end
