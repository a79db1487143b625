# Watches for browsers, which tests/web/test_watches.py drives.

struct Page do
  cards :: Map<String, String>
  names :: List<String>
end deriving(Json)

@sharded service Board do
  fn init(_room :: String) -> Map<String, String> = %{}

  call Put(id :: String, text :: String) :: () do |cards|
    (cards.put(id, text), ())
  end

  watch Page() :: Page do |cards, names|
    Page { cards, names }
  end

  watch Note() :: Json do |cards|
    cards.get_or("note", "null")
  end

  watch Share() :: Float do |cards|
    1.0 / Int.to_float(1 - cards.size())
  end

  watch Quotient() :: Int do |cards|
    1 / (1 - cards.size())
  end
end

fn room(request) = Request.param(request, "room").unwrap()

fn page(request) do
  let name = Request.query_params(request).get_or("name", "guest")
  HTTP.watch(request, Board.page(room(request), as: name))
end

fn note(request) do
  let options = Ws.options()
    |> Ws.allow_origin("https://friend.example")
    |> Ws.protocols(["v1"])
  HTTP.watch(request, Board.note(room(request)), options: options)
end

fn sessions(request) -> Group<String> = Group.of(room(request))

fn revocable(request) do
  Group.join(sessions(request), self())
  page(request)
end

fn revoke(request) do
  for connection in Group.members(sessions(request)) do
    Process.exit(connection, "shutdown")
  end
  HTTP.response(204, "")
end

fn serve(request, values) = HTTP.watch(request, values)

fn put(request) do
  Board.put(room(request), Request.param(request, "id").unwrap(), Request.body(request))
  HTTP.response(204, "")
end

fn guard(request, next) do
  if Request.path(request) == "/page/secret" do
    HTTP.response(401, "")
  else
    HTTP.with_header(next(request), "X-Guard", "passed")
  end
end

fn main() do
  HTTP.router()
    |> HTTP.compress()
    |> HTTP.use(guard)
    |> HTTP.on_get("/page/:room", page)
    |> HTTP.on_get("/revocable/:room", revocable)
    |> HTTP.on_get("/revoke/:room", revoke)
    |> HTTP.on_get("/note/:room", note)
    |> HTTP.on_get("/generic/:room", fn r -> serve(r, Board.note(room(r))) end)
    |> HTTP.on_get("/share/:room", fn r -> HTTP.watch(r, Board.share(room(r))) end)
    |> HTTP.on_get("/quotient/:room", fn r -> HTTP.watch(r, Board.quotient(room(r))) end)
    |> HTTP.on_post("/cards/:room/:id", put)
    |> HTTP.on_get("/watch.js", HTTP.watch_script)
    |> HTTP.serve(0)
end
