fn same(frame :: Frame) = frame

actor echo(socket :: Pid<Frame>) do
  receive do
    Close(reason) ->
      Sim.note("closed", reason)
      send(socket, Text("bye"))
    frame ->
      send(socket, frame)
      echo(socket)
  end
end

fn start(socket :: Pid<Frame>) = spawn(echo, socket)

fn server() do
  Tcp.serve(4000, same, start, lines: true)
  Tcp.serve(4001, same, start, lines: true, certificate: "chain.pem", key: "key.pem")
end

fn boot() do
  Sim.start("a", server)
  Timer.sleep(100)
end

fn connect() = Tcp.connect("a", 4000, same, lines: true).unwrap()

fn next() -> Frame? do
  receive do
    Text(text) -> Some(Text(text))
    frame -> Some(frame)
    after 10000 -> None
  end
end

test("lines keep their order under backpressure") do
  Sim.run(3, fn ->
    boot()
    let socket = connect()
    assert(Process.info(socket).values().contains("TCP 10.0.0.1:4000"))
    let lines = for n in 0..200 do
      Text("${n}".repeat(2000))
    end
    for line in lines do
      send(socket, line)
    end
    Timer.sleep(1000)
    for line in lines do
      assert(next() == Some(line))
    end
    send(socket, Close("done"))
    assert_eq(next(), Some(Close("done")))
    Sim.eventually("the server's Close", 1000, fn -> Sim.history("closed") == [("a", "")] end)
  end)
end

test("a partition delays data and times a connect out") do
  Sim.run(3, fn ->
    boot()
    let socket = connect()
    Sim.partition(["a"])
    send(socket, Text("held"))
    assert_eq(next(), None)
    assert_eq(Tcp.connect("a", 4000, same), Err("TIMEOUT: no connection within 30000 ms"))
    Sim.heal()
    assert_eq(next(), Some(Text("held")))
  end)
end

test("a reset and a crash close the socket") do
  Sim.run(3, fn ->
    boot()
    connect()
    Sim.reset("a", "test")
    assert("${next()}".contains("Close(connection lost: Connection reset"))
    connect()
    Sim.crash("a")
    assert("${next()}".starts_with("Some(Close("))
    assert("${Tcp.connect("a", 4000, same)}".starts_with("Err(Connection refused"))
    assert("${Tcp.connect("a.invalid", 4000, same)}".starts_with("Err(DNS_FAILURE: "))
    Sim.restart("a")
    Timer.sleep(100)
    send(connect(), Text("again"))
    assert_eq(next(), Some(Text("again")))
  end)
end

test("a stop says goodbye over TLS") do
  Sim.run(3, fn ->
    boot()
    assert("${Tcp.connect("a", 4000, same, tls: true)}".starts_with("Err(TLS_ERROR: "))
    send(Tcp.connect("a", 4001, same, lines: true, tls: true).unwrap(), Text("hello"))
    assert_eq(next(), Some(Text("hello")))
    Sim.stop("a")
    assert_eq([next(), next()], [Some(Text("bye")), Some(Close(""))])
    assert(Sim.history("closed").contains(("a", "shutdown")))
  end)
end

test("a peer that stops reading is dropped") do
  Sim.run(1, fn ->
    boot()
    let socket = connect()
    Sim.pause("a")
    send(socket, Text("x".repeat(1000000)))
    Timer.sleep(45000)
    assert_eq(next(), None)
    assert_eq(next(), Some(Close("does not read")))
  end)
end

fn greet(socket :: Pid<Frame>) do
  Process.monitor(socket)
  send(socket, Text("from ${Node.self()}"))
  send(socket, Close(""))
  receive do
    (:down, _, _, reason) -> Sim.note("down", reason)
  end
end

fn hand_over(socket :: Pid<Frame>) do
  Node.spawn("b@b:4370", greet, socket)
  receive do
    Close(_) -> ()
  end
end

test("another node writes to a socket, closes it and sees its exit") do
  Sim.run(3, fn ->
    Sim.start("b", fn -> Node.start("b@b:4370", "a cookie for tests") end)
    Timer.sleep(1000)
    Sim.start("a", fn ->
      Node.start("a@a:4370", "a cookie for tests")
      Node.connect("b@b:4370")
      Tcp.serve(4000, same, fn socket -> spawn(hand_over, socket) end, lines: true)
    end)
    Timer.sleep(1000)
    connect()
    assert_eq([next(), next()], [Some(Text("from b@b:4370")), Some(Close(""))])
    Sim.eventually("the monitor fires", 1000, fn -> Sim.history("down") == [("b", "normal")] end)
  end)
end
