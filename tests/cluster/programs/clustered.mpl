# A node with a clustered route, controlled through stdin with one command per line.
#
# Arguments: the node name, the nodes to connect to, and a directory.

@sharded service Notes do
  fn init(_name :: String) = 0

  call Add(_text :: String) :: Int do |count|
    (count + 1, count + 1)
  end
end

pub fn hello(request :: Request) -> Response do
  case Request.param(request, "name") do
    Some("fail") -> panic("no such name")
    Some("wait") -> hold_up(Request.body(request))
    Some("bytes") -> HTTP.response_bytes(200, Request.body_bytes(request))
    Some("note") ->
      let count = Notes.add("all", Request.body(request), id: HTTP.idempotency_key(request, "ann"))
      HTTP.response(200, "${count}")
    Some("id") -> HTTP.response(200, "${Node.self()} ${HTTP.request_id(request)}")
    Some("linger") -> linger(Request.body(request))
    Some(name) -> HTTP.response(200, "${name} at ${Node.self()}: ${Request.body(request)}")
    None -> HTTP.response(404, "")
  end
end

# Blocks unless it runs on the node that received the request or the file `go` exists.
fn hold_up(node :: String) -> Response do
  if node != Node.self() && !File.exists("${directory()}/go") do
    send(Global.whereis("printer"), "waiting at ${Node.self()}")
    Timer.sleep(3_600_000)
  end
  HTTP.response(200, "waited at ${Node.self()}")
end

# Like `hold_up`, but polls for the file `go` and responds 200 ms after it appears.
fn linger(node :: String) -> Response do
  if node != Node.self() do
    send(Global.whereis("printer"), "waiting at ${Node.self()}")
    while !File.exists("${directory()}/go") do
      Timer.sleep(10)
    end
    Timer.sleep(200)
  end
  HTTP.response(200, "waited at ${Node.self()}")
end

actor printer() do
  receive do
    line -> println(line)
  end
  printer()
end

fn stamp(request :: Request, next) -> Response do
  let response = next(request)
  println("answered")
  response
end

fn directory() -> String = List.get(Env.args(), 2)

fn obey(verb :: String, key :: String, text :: String) do
  case verb do
    "get" -> println("${HTTP.dispatch(router(), "GET", "/hello/${key}", text).status}")
    "who" -> println("who ${HTTP.dispatch(router(), "POST", "/hello/${key}", text).body}")
    "note" -> do
      let headers = %{"Idempotency-Key" => key}
      let response = HTTP.dispatch(router(), "POST", "/hello/note", text, headers)
      println("note ${response.status} ${response.body}")
    end
    "id" -> do
      let tag = fn request, next ->
        HTTP.with_header(next(request), "Id", HTTP.request_id(request))
      end
      let response = HTTP.dispatch(HTTP.use(router(), tag), "GET", "/hello/id", "")
      println("id ${response.body} ${response.headers["id"]}")
    end
    "binary" -> do
      let response = HTTP.dispatch_bytes(router(), "POST", "/hello/${key}", Bytes.from_list([255]))
      println("binary ${response.status} ${Hex.encode(response.body)}")
    end
    "burst" -> do
      for _ in 0..60 do
        spawn(client, key, String.repeat("x", String.to_int(text).unwrap()))
      end
      ()
    end
    "serve" -> do
      Process.register("server", spawn(server))
      ()
    end
    "close" -> do
      let serving = Process.whereis("server")
      Process.exit(serving, "kill")
      while Process.whereis("server") == serving do
        Timer.sleep(5)
      end
      println("closed")
    end
    _ -> println("cannot ${verb}")
  end
end

actor client(name :: String, body :: String) do
  let response = HTTP.dispatch(router(), "POST", "/hello/${name}", body)
  println(List.head(String.split(response.body, ": ")))
end

fn router() -> Router do
  HTTP.router()
    |> HTTP.use(stamp)
    |> HTTP.route("/hello/:name", HTTP.clustered(hello))
end

actor server() do
  HTTP.serve(router(), 0, "127.0.0.1")
end

fn listen() do
  case IO.read_line() do
    Ok(line) -> do
      let parts = String.split(line, "|")
      obey(List.get(parts, 0), List.get(parts, 1), List.get(parts, 2))
      listen()
    end
    Err(_) -> ()
  end
end

fn main() do
  Node.start(List.get(Env.args(), 0), "a cookie for tests")
  for peer in String.split(List.get(Env.args(), 1), ",") do
    Node.connect(peer)
  end
  Global.register("printer", spawn(printer))
  println("started ${Node.self()}")
  listen()
end
