# The HTTP server for the clients in vanishing.py. Each response echoes the ID of its request.

service Counter do
  fn init() do
    0
  end

  call Next() do |n|
    (n + 1, n + 1)
  end
end

fn tag(request) -> String do
  case Request.query(request, "id") do
    Some(id) -> id
    None -> ""
  end
end

fn padded(text :: String, size :: Int) -> String do
  if String.length(text) >= size do
    text
  else
    padded("${text}${text}", size)
  end
end

fn main() do
  let counter = Counter.start()
  let router = HTTP.router()
    |> HTTP.on_get("/quick", fn request -> HTTP.response(200, tag(request)) end)
    |> HTTP.on_post("/echo", fn request ->
      HTTP.response(200, "${tag(request)} ${Request.body(request)}")
    end)
    |> HTTP.on_get("/panic", fn request do panic("it was asked for") end)
    |> HTTP.on_get("/count", fn request do
      let _ = Counter.next(counter)
      HTTP.response(200, tag(request))
    end)
    |> HTTP.on_get("/slow", fn request do
      Timer.sleep(20)
      HTTP.response(200, tag(request))
    end)
    |> HTTP.on_get("/large", fn request ->
      HTTP.response(200, "${tag(request)} ${padded("0123456789", 300000)}")
    end)
  HTTP.serve(router, 0)
end
