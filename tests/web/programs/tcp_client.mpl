# Runs the case of tests/web/test_tcp_client.py that its argument names.

let port = Env.get_int("PORT", 0)

fn same(frame :: Frame) = frame

fn print_frames() do
  receive do
    Close(reason) -> println("${Close(reason)}")
    frame ->
      println("${frame}")
      print_frames()
  end
end

fn show(result :: Result<Pid<Frame>, String>) do
  case result do
    Ok(socket) ->
      send(socket, Text("hello"))
      print_frames()
    Err(error) -> println(error)
  end
end

fn failures() do
  show(Tcp.connect("127.0.0.1", 65536, same))
  show(Tcp.connect("127.0.0.1", port, same, timeout: 0 - Env.args().length()))
  show(Tcp.connect("127.0.0.1", Env.get_int("CLOSED", 0), same))
  for host in ["", "localhost\0.example", "é".repeat(300), "é..example"] do
    show(Tcp.connect(host, port, same))
  end
  let caller = spawn(fn ->
    show(Tcp.connect("127.0.0.1", port, same, tls: true, timeout: :infinity))
  end)
  let _ = IO.read_line()
  Process.exit(caller, "kill")
  show(Tcp.connect("127.0.0.1", port, same, tls: true, timeout: 300))
  let _ = IO.read_line()
  ()
end

fn send_much() do
  let socket = Tcp.connect("127.0.0.1", port, same).unwrap()
  send(socket, Text("x".repeat(Env.get_int("SIZE", 0))))
  println("sent")
end

# This sends more than the limit on pending output without yielding, unless `Tcp.flush` waits.
fn stream() do
  let socket = Tcp.connect("127.0.0.1", port, same).unwrap()
  let part = Text("x".repeat(Env.get_int("SIZE", 0)))
  for _ in 0..6 do
    send(socket, part)
    println("${Tcp.flush(socket)}")
  end
end

fn main() do
  case Env.args() do
    ["failures"] -> failures()
    ["stream"] -> stream()
    ["return"] -> send_much()
    ["exit"] ->
      send_much()
      exit(0)
    _ ->
      show(Tcp.connect("127.0.0.1", port, same, lines: true, tls: true))
      show(Tcp.connect("localhost", port, same, lines: true, tls: true))
  end
end
