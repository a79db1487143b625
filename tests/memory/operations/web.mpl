from Support import confirm, confirmed, crash, hang, long

fn port(name :: String) = Env.get_int(name, 0)

fn url(path :: String) = "http://127.0.0.1:${port("HTTP_PORT")}${path}"

fn socket_url(path :: String) = url(path).replace("http", "ws")

fn ws_url() = "ws://127.0.0.1:${port("WS_PORT")}/"

pub fn mirror(request :: Request) -> Response = HTTP.response(200, Request.body(request))

fn answer_late(request :: Request) do
  HTTP.stream(200, %{}, fn write -> write("a") and write(hang(Request.body(request))) end)
end

fn on_message(connection :: Int, text :: String) do
  let room = "${connection}"
  Ws.join(connection, room)
  case text.slice(0, 1) do
    "c" -> crash(text).length()
    "r" ->
      Ws.broadcast_except(room, text, connection)
      Ws.broadcast(room, text)
    "s" -> Ws.send_binary(connection, text)
    _ -> Ws.send(connection, text)
  end
end

actor echo(socket :: Pid<Frame>) do
  receive do
    Close(_) -> ()
    frame ->
      send(socket, frame)
      echo(socket)
  end
end

actor closer(socket :: Pid<Frame>) do
  receive do
    Close(_) -> ()
    _ ->
      send(socket, Close(""))
      closer(socket)
  end
end

actor publisher(socket :: Pid<Frame>) do
  let room = Group.of("${socket}")
  Group.join(room, socket)
  receive do
    Close(_) -> ()
    frame ->
      Group.publish(room, frame)
      publisher(socket)
  end
end

actor caller(payload :: String) do
  let socket = Ws.connect(socket_url("/owned"), fn frame -> frame end).unwrap()
  Ws.subprotocol(socket)
  send(socket, Text(payload))
  receive do
    _ -> confirm()
  end
end

@sharded service Notes do
  fn init(_key :: Int) = ""

  call Set(text :: String) :: () do |_|
    (text, ())
  end

  cast Check(_text :: String) do |text|
    confirm()
    text
  end

  watch Latest() :: String do |text|
    text
  end
end

# The client disconnects after its second value.
fn forgets<A>(follow :: Fun() -> A, payload :: String) -> Bool do
  Notes.set(0, payload)
  follow()
  confirmed()
  Notes.set(0, "")
  confirmed()
end

actor follower() do
  Ws.connect(socket_url("/watch"), fn frame -> frame end).unwrap()
  for _ in 0..2 do
    receive do
      _ -> confirm()
    end
  end
end

actor subscriber() do
  Watch.subscribe(Notes.latest(0), fn text -> text end)
  for _ in 0..2 do
    receive do
      _ -> confirm()
    end
  end
  Watch.unsubscribe(Notes.latest(0))
end

fn follow_events() = Http.stream(Http.build(:get, url("/watch")), fn text ->
  if text.ends_with("\n") do
    confirm()
  end
  if text.contains("\"\"}") do
    "stop"
  else
    "ok"
  end
end)

fn router() do
  HTTP.router()
    |> HTTP.use(fn request, next -> next(request) end)
    |> HTTP.route("/echo", mirror)
    |> HTTP.route("/clustered", HTTP.clustered(mirror))
    |> HTTP.route("/crash", fn request -> HTTP.response(200, crash(Request.body(request))) end)
    |> HTTP.route("/late", answer_late)
    |> HTTP.route("/file", fn _ -> HTTP.file("download") end)
    |> HTTP.route("/stream", fn request ->
      HTTP.stream(200, %{}, fn write -> write(Request.body(request)) end)
    end)
    |> HTTP.route("/broken", fn request ->
      HTTP.stream_bytes(200, %{}, fn write ->
        write(Request.body_bytes(request)) and crash("") == ""
      end)
    end)
    |> HTTP.on_upload("/upload", 1000000, fn request ->
      HTTP.response(200, File.read(Request.file(request)).unwrap())
    end)
    |> HTTP.route("/watch", fn request -> HTTP.watch(request, Notes.latest(0)) end)
    |> HTTP.route("/owned", fn request -> Ws.upgrade(request, fn frame -> frame end, echo) end)
    |> HTTP.route("/close", fn request -> Ws.upgrade(request, fn frame -> frame end, closer) end)
    |> HTTP.route("/room", fn request -> Ws.upgrade(request, fn frame -> frame end, publisher) end)
end

pub fn start() do
  let (certificate, key) = (Env.get("CERTIFICATE", ""), Env.get("KEY", ""))
  spawn(fn -> HTTP.serve(router(), port("HTTP_PORT")) end)
  spawn(fn -> HTTP.serve_tls(router(), port("HTTPS_PORT"), certificate, key) end)
  spawn(fn -> Ws.serve(fn _ -> 1 end, on_message, fn _ -> () end, port("WS_PORT")) end)
  spawn(fn ->
    Ws.serve_tls(
      fn _ -> 1 end,
      on_message,
      fn _ -> () end,
      port("WSS_PORT"),
      certificate,
      key,
      Ws.options()
    )
  end)
end

fn post(address :: String, body :: String) = Http.build(:post, address)
  |> Http.body(body)
  |> Http.timeout(long())

# The client stays open, so the connection is idle afterwards.
fn echoes(address :: String, body :: String) =
  Http.send_with(Http.client(), post(address, body)).unwrap().body == body

# The socket stays open, so the connection is idle afterwards.
actor client(address :: String, frame :: Frame) do
  send(Ws.connect(address, fn frame -> frame end).unwrap(), frame)
  confirm_frames()
end

actor confirm_frames() do
  receive do
    _ -> confirm()
  end
  confirm_frames()
end

fn replies(address :: String, frame :: Frame) -> Bool do
  spawn(client, address, frame)
  confirmed()
end

# The second echo is never read.
fn polls(payload :: String) -> Bytes ! String do
  let connection = WsClient.connect(socket_url("/owned"), WsClient.options())?
  WsClient.send_text(connection, payload)?
  WsClient.send_bytes(connection, String.to_bytes(payload))?
  let message = WsClient.recv(connection, long())?
  WsClient.close(connection, 1000, "")?
  Ok(message.data)
end

fn tcp_echo(socket :: Pid<Frame>) do
  receive do
    frame -> send(socket, frame)
  end
end

fn tcp_echoes(line :: String) -> Bool do
  let start = fn socket -> spawn(tcp_echo, socket) end
  let port = Tcp.serve(0, fn frame -> frame end, start, lines: true)
  let socket = Tcp.connect("127.0.0.1", port, fn frame -> frame end, lines: true).unwrap()
  send(socket, Text(line))
  Tcp.flush(socket)
  receive do
    frame -> frame == Text(line)
  end
end

pub fn evict_requests() = Http.send(Http.build(:get, "")).is_err()

pub fn run(name :: String, payload :: String) -> Bool do
  let bytes = String.to_bytes(payload)
  case name do
    "request" -> Http.send(post(url("/echo"), payload)).unwrap().body == payload
    "idle connection" -> echoes(url("/echo"), payload)
    "idle TLS connection" -> echoes("https://localhost:${port("HTTPS_PORT")}/echo", payload)
    "bytes" -> Http.send_bytes(
      Http.build(:post, url("/echo"))
        |> Http.body_bytes(bytes)
    ).is_ok()
    "client closes" ->
      let client = Http.client()
      let response = Http.send_bytes_with(
        client,
        Http.build(:post, url("/echo"))
          |> Http.json(payload)
      )
      Http.client_close(client)
      response.is_ok()
    "shortcut" -> HTTP.post(url("/echo"), payload) == Ok(payload)
    "clustered route" -> echoes(url("/clustered"), payload)
    "upload" -> echoes(url("/upload"), payload)
    "download and file" -> Http.download(post(url("/echo"), payload), "download").is_ok()
      and HTTP.get(url("/file")) == Ok(payload)
    "unknown route" -> Http.send(post(url("/none"), payload)).unwrap().status == 404
    "handler crashes" -> Http.send(post(url("/crash"), payload)).unwrap().status == 500
    "connection is refused" -> Http.send(post("http://127.0.0.1:1", payload)).is_err()
    "request times out" -> Http.send(
      post("http://127.0.0.1:${port("SILENT_PORT")}", payload)
        |> Http.timeout(50)
    ).is_err()
    "stage times out" -> Http.send(
      post("http://localhost:${port("SILENT_PORT")}", payload)
        |> Http.stage_timeout(:first_byte, 50)
    ).is_err()
    "streamed response" -> echoes(url("/stream"), payload)
    "streamed response crashes" -> Http.send(post(url("/broken"), payload)).is_err()
    "stream" ->
      Http.stream(post(url("/echo"), payload), fn _ -> "ok" end, fn _ -> confirm() end)
      confirmed()
    "stream fails" ->
      Http.stream_bytes(post(url("/broken"), payload), fn _ -> "ok" end, fn _ -> confirm() end)
      confirmed()
    "stream is cancelled" ->
      let stream = Http.stream(post(url("/late"), payload), fn _ -> "ok" end)
      confirmed()
      Http.cancel(stream) == ()
    "dispatch" -> HTTP.dispatch(router(), "POST", "/echo", payload).body == payload
    "dispatch crashes" -> Job.await(
      Job.async(fn -> HTTP.dispatch_bytes(router(), "POST", "/crash", bytes) end)
    ).is_err()
    "WebSocket" -> replies(ws_url(), Text(payload))
    "WebSocket with a binary reply" -> replies(ws_url(), Text("s" <> payload))
    "WebSocket with TLS" -> replies("wss://localhost:${port("WSS_PORT")}/", Text(payload))
    "binary frame with TLS" -> replies("wss://localhost:${port("HTTPS_PORT")}/owned", Binary(bytes))
    "WebSocket as a pid" ->
      spawn(caller, payload)
      confirmed()
    "polled WebSocket" -> polls(payload) == Ok(bytes)
    "WebSocket closes" -> replies(socket_url("/close"), Text(payload))
    "WebSocket handler crashes" -> replies(ws_url(), Text("c" <> payload))
    "WebSocket is refused" -> Job.await(
      Job.async(fn -> Ws.connect("ws://127.0.0.1:1", fn _ -> payload end).is_err() end)
    ) == Ok(true)
    "watch over a WebSocket" -> forgets(fn -> spawn(follower) end, payload)
    "watch as events" -> forgets(follow_events, payload)
    "watch in a mailbox" -> forgets(fn -> spawn(subscriber) end, payload)
    "watch is read once" ->
      Notes.set(1, payload)
      let is_equal = Watch.get(Notes.latest(1)) == payload
      Notes.set(1, "")
      is_equal
    "delayed cast of a key with an id" ->
      Notes.check(2, payload, id: Crypto.uuid4(), after: 1)
      confirmed()
    "TCP" -> Job.await(Job.async(fn -> tcp_echoes(payload) end)) == Ok(true)
    "broadcast" -> replies(ws_url(), Text("r" <> payload))
    "broadcast of bytes" -> replies(socket_url("/room"), Binary(bytes))
    _ -> false
  end
end
