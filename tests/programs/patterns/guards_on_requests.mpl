# Request accessors have no side effects, so a guard may call them.
fn answer(request :: Request) -> Response do
  case request do
    r when Request.method(r) == "GET" and Request.header(r, "x") == None -> HTTP.response(
      200,
      "read"
    )
    r when r.body() == "tea" -> HTTP.response(201, "made")
    _ -> HTTP.response(400, "what?")
  end
end

fn main() do
  let router = HTTP.router()
    |> HTTP.on_get("/", answer)
    |> HTTP.on_post("/", answer)
  println(HTTP.dispatch(router, "GET", "/", "").body)
  println(HTTP.dispatch(router, "POST", "/", "tea").body)
  println(HTTP.dispatch(router, "POST", "/", "mud").body)
end
