# The server for the HTTP server tests.

fn text(found) -> String do
  case found do
    Some(value) -> "[${value}]"
    None -> "none"
  end
end

fn echo(request :: Request) -> Response do
  let body = Request.body(request)
  HTTP.response(
    200,
    "${Request.method(request)} ${Request.path(request)} ${String.length(body)} ${body}"
  )
end

fn field(request) do
  HTTP.response(200, text(Request.header(request, "X-Test")))
end

fn query(request) do
  HTTP.response(200, text(Request.query(request, "q")))
end

fn size(request) do
  HTTP.response(200, "${String.length(Request.body(request))}")
end

fn slow(request) do
  Timer.sleep(50)
  HTTP.response(200, "slow")
end

fn status(request) do
  case String.to_int(text_of(Request.param(request, "status"))) do
    Some(code) -> HTTP.response(code, "status ${code}")
    None -> HTTP.response(400, "no number")
  end
end

fn text_of(found) -> String do
  case found do
    Some(value) -> value
    None -> ""
  end
end

fn split(request) do
  HTTP.response_with_headers(200, "split", %{"X-Test" => "a\r\nX-Evil: 1"})
end

fn plain(request) do
  HTTP.response_with_headers(200, "plain", %{
    "content-type" => "text/plain",
    "Content-Length" => "1",
    "X-Own" => "ü"
  })
end

fn doubled(text :: String, times :: Int) -> String do
  if times == 0 do
    text
  else
    doubled("${text}${text}", times - 1)
  end
end

fn big(request) do
  HTTP.response(200, doubled("0123456789", 20))
end

# The message stays in the mailbox, as a reply that comes too late would.
fn leave_number(_request) do
  send(self(), 1)
  HTTP.response(200, "left")
end

fn leave_monitor(_request) do
  Process.monitor(Process.whereis("absent"), 1)
  HTTP.response(200, "left")
end

fn read_text(_request) do
  receive do
    text -> HTTP.response(200, "found " <> text)
    after 0 -> HTTP.response(200, "empty")
  end
end

fn main() do
  let own = "captured"
  let router = HTTP.router()
    |> HTTP.route("/echo", echo)
    |> HTTP.on_get("/field", field)
    |> HTTP.on_get("/query", query)
    |> HTTP.on_post("/size", size)
    |> HTTP.on_get("/slow", slow)
    |> HTTP.on_get("/status/:status", status)
    |> HTTP.on_get("/boom", fn request do panic("boom") end)
    |> HTTP.on_get("/split", split)
    |> HTTP.on_get("/plain", plain)
    |> HTTP.on_get("/big", big)
    |> HTTP.on_get("/leave/number", leave_number)
    |> HTTP.on_get("/leave/monitor", leave_monitor)
    |> HTTP.on_get("/read", read_text)
    |> HTTP.on_get("/captured", fn request -> HTTP.response(200, own) end)
    |> HTTP.on_get("/after", fn request -> HTTP.response(200, "after") end)
  HTTP.serve(router, 0)
end
