from Rooms import Room, erase, rooms

fn is_name(text :: String) = Regex.is_match(~r/^[\pL\pN][\pL\pM\pN ._-]{0,39}$/, text)

fn say(request, room :: String, user :: String) do
  let (text, id) = (Request.body(request).trim(), HTTP.idempotency_key(request, user))
  if text == "" or text.length() > 2000 do
    return HTTP.response(400, "A message needs 1 to 2,000 characters.")
  end
  case Service.attempt(fn -> Room.say(room, user, text, id: id) end) do
    Ok(_) -> HTTP.response(204, "")
    Err(Refused(reason)) -> HTTP.response(422, reason)
    Err(Crashed(_)) -> HTTP.response(507, "The room is full.")
    Err(_) -> HTTP.response(503, "Try again.")
  end
end

# There is no login. A real application takes `user` from its session.
fn api(request) do
  let query = Request.query_params(request)
  let (room, user) = (query.get_or("room", "lobby"), query.get_or("user", "guest"))
  case (Request.method(request), Request.path(request)) do
    _ when not [room, user].all(is_name) -> HTTP.response(400, "Invalid name of a room or a user.")
    _ when query.get_or("before", "0").to_int() == None -> HTTP.response(400, "Invalid id.")
    ("GET", "/api/rooms") -> HTTP.response(200, Json.encode(rooms()))
    ("GET" | "HEAD", "/api/live") -> HTTP.watch(request, Room.page(room, None, ""))
    ("GET", "/api/messages") ->
      let page = Room.page(room, query.get_or("before", "").to_int(), query.get_or("text", ""))
      HTTP.response(200, Json.encode(Watch.get(page)))
    ("POST", "/api/messages") -> say(request, room, user)
    ("POST", "/api/erasures") ->
      Workflow.start(HTTP.idempotency_key(request, user), erase, user)
      HTTP.response(202, "")
    _ -> HTTP.response(404, "Not found.")
  end
end

fn main() do
  Node.start_from_env().unwrap()
  HTTP.router()
    |> HTTP.route("/api/:name", api)
    |> HTTP.on_get("/watch.js", HTTP.watch_script)
    |> HTTP.static("/", "${Env.folder()}/public")
    |> HTTP.serve(Env.get_int("PORT", 8080), Env.get("HOST", "127.0.0.1"))
end
