fn slow(_) do
  Sim.note("slow", "started")
  Timer.sleep(500)
  HTTP.response(200, "done")
end

fn charge(request) do
  Sim.note("charge", Request.body(request))
  HTTP.response(200, "paid")
end

fn ticks(_) = HTTP.stream(200, %{}, fn write ->
  write("a")
  Timer.sleep(1000)
  write("b")
end)

actor echo(socket :: Pid<Frame>) do
  receive do
    Close(_) -> ()
    frame ->
      send(socket, frame)
      echo(socket)
  end
end

actor caller(url :: String) do
  let socket = Ws.connect(url, fn frame -> frame end).unwrap()
  for n in 0..50 do
    send(socket, Text("${n}"))
  end
  Timer.sleep(5000)
  for n in 0..50 do
    receive do
      frame -> assert_eq(frame, Text("${n}"))
    end
  end
  send(socket, Close("done"))
  receive do
    frame -> Sim.note(url, "${frame}")
  end
end

actor greeter(url :: String) do
  let socket = Ws.connect(url, fn frame -> frame end).unwrap()
  send(socket, Text("hello"))
  receive do
    frame -> Sim.note(url, "${frame}")
  end
end

fn router() = HTTP.router()
  |> HTTP.on_get("/", fn request -> HTTP.response(200, Request.address(request)) end)
  |> HTTP.on_get("/slow", slow)
  |> HTTP.on_get("/ticks", ticks)
  |> HTTP.on_get("/old", fn _ -> HTTP.with_header(HTTP.response(302, ""), "Location", "/slow") end)
  |> HTTP.on_post("/echo", fn request -> HTTP.response(200, Request.body(request)) end)
  |> HTTP.on_post("/charge/:id", charge)
  |> HTTP.on_get("/owned", fn request -> Ws.upgrade(request, fn frame -> frame end, echo) end)

fn serve() = HTTP.serve(router(), 8080)

fn error(result :: Result<String, String>) = case result do
  Ok(_) -> "none"
  Err(text) -> text.split(" (os error").head()
end

fn idle() = Timer.sleep(3600000)

fn start() do
  Sim.start("a", serve)
  Timer.sleep(100)
end

fn pay(body :: String) = Http.build(:post, "https://bank.example/charge/7?token=hush")
  |> Http.header("Idempotency-Key", "k1")
  |> Http.body(body)
  |> Http.timeout(1000)
  |> Http.send()
  |> Result.map(fn response -> response.body end)

fn charges() = Sim.history("charge").map(fn ((_, body)) -> body end)

fn in_flight(request :: Fun() -> Result<String, String>) do
  let count = Sim.history("slow").length()
  let job = Job.async(request)
  Sim.eventually("a request", 1000, fn -> Sim.history("slow").length() > count end)
  job
end

fn get_slow() = HTTP.get("http://a:8080/slow")

fn dispatch(path :: String) = Sim.on("a", fn -> HTTP.dispatch(router(), "GET", path, "").body end)

test("the real client talks to the real server") do
  Sim.run(1, fn ->
    start()
    Sim.start("b", fn -> HTTP.serve_tls(router(), 443, "no.pem", "no.key") end)
    Timer.sleep(100)
    assert_eq(Sim.on("b", fn -> HTTP.get("http://a:8080/") end), Ok(Ok("10.0.0.2")))
    assert_eq(Sim.on("a", fn -> HTTP.get("http://localhost:8080/") end), Ok(Ok("127.0.0.1")))
    assert_eq(HTTP.get("https://b/old"), Ok("done"))
    let large = "x".repeat(600000)
    assert(HTTP.post("https://b/echo", large) == Ok(large))
    assert_eq(Http.download(Http.build(:get, "http://a:8080/ticks"), "ticks"), Ok(2))
    assert_eq(HTTP.get("https://a:8080/"), Err("TLS_ERROR: wrong version number"))
    assert(HTTP.get("http://b:443/").is_err())
    assert_eq(error(HTTP.get("http://a/")), "Connection refused")
    assert_eq(HTTP.get("http://a.invalid/"), Err("DNS_FAILURE: Name or service not known"))
    for url in ["ws://a:8080/owned", "wss://b/owned"] do
      spawn(greeter, url)
      Sim.eventually("an echo", 1000, fn -> Sim.history(url) == [("test", "Text(hello)")] end)
    end
  end)
end

test("stages and polled sockets use the virtual clock") do
  Sim.run(1, fn ->
    start()
    let request = Http.build(:get, "http://a:8080/slow")
      |> Http.stage_timeout(:first_byte, 20)
    assert(error(Http.send(request).map(fn r -> r.body end)).starts_with("TIMEOUT_FIRST_BYTE"))
    assert_eq(Http.metrics().timeouts, 1)
    let connection = WsClient.connect("ws://a:8080/owned", WsClient.options()).unwrap()
    assert_eq(WsClient.recv(connection, 100000), Err("TIMEOUT: WebSocket receive"))
    assert_eq(WsClient.send_text(connection, "hello"), Ok(()))
    assert_eq(WsClient.recv(connection, 1000).unwrap().data, "hello".to_bytes())
  end)
end

test("a socket is a pid") do
  Sim.run(4, fn ->
    start()
    let url = "ws://a:8080/owned"
    spawn(caller, url)
    Sim.eventually("a close", 10000, fn -> Sim.history(url) == [("test", "Close(1000)")] end)
  end)
end

test("faults affect the requests of the test") do
  Sim.run(1, fn ->
    start()
    let client = Http.client()
    let request = Http.timeout(Http.build(:get, "http://a:8080/"), 900)
    let get = fn -> Http.send_with(client, request).map(fn response -> response.body end) end
    assert(get().is_ok())
    Sim.partition(["a"])
    assert_eq(get(), Err("TIMEOUT: no response within 900 ms"))
    Sim.heal()
    Sim.pause("a")
    assert_eq(get(), Err("TIMEOUT: no response within 900 ms"))
    Sim.resume("a")
    let reset = in_flight(get_slow)
    Sim.reset("test", "a")
    assert_eq(error(Job.await(reset).unwrap()), "Connection reset by peer")
    let chunk = fn _ ->
      Sim.reset("test")
      "continue"
    end
    Http.stream(Http.build(:get, "http://a:8080/ticks"), chunk, fn result ->
      Sim.note("stream", "${result.is_err()}")
    end)
    Sim.eventually("a broken stream", 900, fn -> Sim.history("stream") == [("test", "true")] end)
    let crashed = in_flight(get_slow)
    assert(get().is_ok())
    Sim.crash("a")
    assert(Job.await(crashed).unwrap().is_err())
    Timer.sleep(100)
    assert_eq(error(get()), "Connection refused")
  end)
end

@sharded service Till do
  fn init(_name :: String) = 0

  call Charge() :: Int do |count|
    (count + 1, count + 1)
  end
end

fn charge_once(request) do
  HTTP.response(200, "${Till.charge("main", id: HTTP.idempotency_key(request, 7))}")
end

fn till() = HTTP.router()
  |> HTTP.on_post("/*", charge_once)

test("a retry with an idempotency key takes effect once") do
  Sim.run(1, fn ->
    Sim.external("bank.example", fn -> HTTP.serve(till(), 8080) end)
    assert_eq([pay("1"), pay("1")], [Ok("1"), Ok("1")])
    assert_eq(HTTP.post("https://bank.example/", ""), Err("http status: 400"))
    assert_eq(HTTP.dispatch(till(), "POST", "/", "").status, 400)
  end)
end

test("requests and responses get lost") do
  Sim.run(1, fn ->
    Sim.external("bank.example", serve)
    Sim.drop("test", 100)
    assert_eq((error(pay("1")), charges()), ("Connection reset by peer", []))
    Sim.drop("bank.example", 5000)
    assert_eq((pay("2"), charges()), (Err("TIMEOUT: no response within 1000 ms"), ["2"]))
    assert_eq(pay("{\"password\": \"hush\"}"), Ok("paid"))
    Sim.crash("bank.example")
    assert_eq(error(pay("4")), "Connection refused")
    start()
    Sim.drop("a", 100)
    assert_eq((dispatch("/slow"), dispatch("/slow")), (Err("connection reset"), Ok("done")))
  end)
end

test("faults strike at the boundaries of a request") do
  Sim.run(1, fn ->
    Sim.external("bank.example", serve)
    start()
    Sim.at("before request POST bank.example", fn machine -> Sim.drop(machine, 0) end)
    assert_eq((Sim.on("a", fn -> pay("1").is_ok() end), charges()), (Ok(false), []))
    Sim.at("before response POST /charge/:id", fn machine -> Sim.drop(machine, 0) end)
    assert_eq((Sim.on("a", fn -> pay("2").is_ok() end), charges()), (Ok(false), ["2"]))
    Sim.at("before response GET /slow", fn machine -> Sim.drop(machine, 0) end)
    assert_eq(dispatch("/slow"), Err("connection reset"))
    Sim.at("before response GET /slow", fn machine -> Sim.delay(machine, 70000) end)
    assert_eq(dispatch("/slow"), Err("timeout"))
    Sim.at("after request POST bank.example", Sim.crash)
    assert_eq((Sim.on("a", fn -> pay("3") end), charges()), (Err("down"), ["2", "3"]))
    Sim.delay("bank.example", 1500)
    assert_eq(pay("4"), Err("TIMEOUT: no response within 1000 ms"))
  end)
end

test("a stop finishes the requests in flight and refuses new ones") do
  Sim.run(1, fn ->
    start()
    for request in [get_slow, fn -> dispatch("/slow") end] do
      let job = in_flight(request)
      let late = Job.async(fn ->
        Timer.sleep(100)
        (error(get_slow()), dispatch("/"))
      end)
      Sim.stop("a")
      assert_eq(Job.await(job), Ok(Ok("done")))
      assert_eq(Job.await(late), Ok(("Connection refused", Err("down"))))
      Sim.restart("a")
      Timer.sleep(100)
    end
  end)
end

test("an unknown host") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> HTTP.get("https://api.example.com/").unwrap_or("") end)
    idle()
  end)
end

test("a wrong port") do
  Sim.run(1, fn ->
    Sim.external("bank.example", serve)
    HTTP.get("http://bank.example:9000/")
  end)
end

test("a URL as the host") do
  Sim.run(1, fn -> Sim.external("https://bank.example", serve) end)
end

test("an idle server does not hide a deadlock") do
  Sim.run(1, fn ->
    start()
    HTTP.get("http://a:8080/").unwrap()
    Job.await(Job.async(fn -> HTTP.serve(router(), 80) end))
  end)
end

test("hints") do
  Sim.run(1, fn ->
    Sim.start("a", fn ->
      HTTP.router()
        |> HTTP.on_get("/", fn _ -> HTTP.response(200, "${idle()}") end)
        |> HTTP.serve(80)
    end)
    Timer.sleep(100)
    assert(HTTP.get("http://a:81/").is_err() and HTTP.get("http://localhost/").is_err())
    let _ = Job.async(fn -> HTTP.get("http://a/").is_ok() end)
    Timer.sleep(100)
    Sim.stop("a")
    Sim.external("bank.exmaple", serve)
    HTTP.get("http://bank.example/")
  end)
end
