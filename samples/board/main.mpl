from Boards import Board, Edit

fn short(text :: String?) = text.filter(fn s -> s != "" and s.length() <= 40 end)

fn board(request) = short(Request.query_params(request).find("board"))

fn user(request) = short(Request.query_params(request).find("user"))

fn page(request) = Some(HTTP.watch(request, Board.page(board(request)?, as: user(request)?)))

fn change(request) do
  let name = board(request)?
  let edit = Edit.from_json(Request.body(request)).ok().filter(fn e -> e.id.length() <= 20 end)?
  let id = HTTP.idempotency_key(request, user(request)?)
  case Service.attempt(fn -> Board.change(name, edit, id: id) end) do
    Ok(Ok(_)) -> Some(HTTP.response(204, ""))
    Ok(Err(reason)) | Err(Refused(reason) | Crashed(reason)) -> Some(HTTP.response(400, reason))
    Err(_) -> Some(HTTP.response(503, "try again"))
  end
end

fn or_400(response) = Option.unwrap_or(response, HTTP.response(400, "invalid name or card"))

fn main() do
  Node.start_from_env().unwrap()
  HTTP.router()
    |> HTTP.on_get("/cards", fn request -> or_400(page(request)) end)
    |> HTTP.on_post("/cards", fn request -> or_400(change(request)) end)
    |> HTTP.on_get("/watch.js", HTTP.watch_script)
    |> HTTP.static("/", "${Env.folder()}/public")
    |> HTTP.serve(Env.get_int("PORT", 8080), Env.get("HOST", "127.0.0.1"))
end
