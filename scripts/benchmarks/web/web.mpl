# The Mesh server for `bench web`: web.mpl PORT WEBSOCKET_PORT [busy]

fn hello(request :: Request) -> Response do
  HTTP.response(200, json { hello: "world" })
end

fn item(request) do
  case Request.param(request, "id") do
    Some(id) -> HTTP.response(200, json { id: id })
    None -> HTTP.response(404, "")
  end
end

fn echo(request) do
  HTTP.response(200, Request.body(request))
end

type Input do
  Socket(Frame)
end

actor mirror(socket :: Pid<Frame>) do
  receive do
    Socket(Close(_)) -> ()
    Socket(frame) ->
      send(socket, frame)
      mirror(socket)
  end
end

fn count(n :: Int, total :: Int) -> Int do
  if n == 0 do
    total
  else
    count(n - 1, total + n % 7)
  end
end

# An infinite CPU-bound loop.
actor busy() do
  let _ = count(1000000, 0)
  busy()
end

fn port(at :: Int) -> Int do
  case String.to_int(List.get(Env.args(), at)) do
    Some(n) -> n
    None -> 0
  end
end

fn main() do
  if List.length(Env.args()) > 2 do
    let _ = spawn(busy)
    ()
  end
  Ws.serve(fn conn -> 1 end, fn conn, text -> Ws.send(conn, text) end, fn conn -> 1 end, port(1))
  let router = HTTP.router()
    |> HTTP.on_get("/hello", hello)
    |> HTTP.on_get("/items/:id", item)
    |> HTTP.on_post("/echo", echo)
    |> HTTP.on_get("/", fn request -> Ws.upgrade(request, Socket, mirror) end)
  HTTP.serve(router, port(0))
end
