import Api.Todos
from Api.Health import handle_health

# Turns the router's own errors into JSON. A catch-all route would hide the 405.
fn json_errors(request :: Request, next) -> Response do
  let response = next(request)
  let error = json { error: "no route for ${Request.method(request)} ${Request.path(request)}" }
  case (response.status, Response.header(response, "Allow"), Response.body(response)) do
    (405, Some(methods), _) -> HTTP.response(405, error)
      |> HTTP.with_header("Allow", methods)
    (404, _, Ok("Not Found")) -> HTTP.response(404, error)
    _ -> response
  end
end

pub fn build_router() do
  HTTP.router()
    |> HTTP.use(Todos.limit_writes)
    |> HTTP.use(json_errors)
    |> HTTP.on_get("/health", handle_health)
    |> HTTP.on_get("/todos", Todos.handle_list)
    |> HTTP.on_post("/todos", Todos.handle_create)
    |> HTTP.on_get("/todos/:id", Todos.handle_get)
    |> HTTP.on_put("/todos/:id", Todos.handle_rename)
    |> HTTP.on_put("/todos/:id/toggle", Todos.handle_toggle)
    |> HTTP.on_delete("/todos/:id", Todos.handle_delete)
    |> HTTP.on_post("/todos/:id/tags", Todos.handle_tag)
    |> HTTP.on_get("/todos/:id/tags", Todos.handle_tags_of)
    |> HTTP.on_get("/todos/tags", Todos.handle_tags)
end
