# Serves lines, bytes and lines over TLS, and logs the three ports in this order.

fn reply(socket :: Pid<Frame>, line :: String) do
  case line.split(" ") do
    ["big", size] -> send(socket, Text("x".repeat(size.to_int().unwrap())))
    ["close"] -> send(socket, Close("asked"))
    ["crash"] -> panic("asked to crash")
    ["name"] -> send(socket, Text("${Process.info(socket)}"))
    ["print", text] -> println(text)
    ["hang"] ->
      println("hanging")
      Timer.sleep(600000)
    ["wait", file] ->
      println("waiting")
      while not File.exists(file) do
        Timer.sleep(5)
      end
    _ -> send(socket, Text(line))
  end
end

actor session(socket :: Pid<Frame>, name :: String) do
  receive do
    Text("exit") -> ()
    Text("only close") ->
      send(socket, Text("ignoring"))
      receive do
        Close(reason) -> println("${name} closed: ${reason}")
      end
    Text(line) when line.starts_with("I am ") -> session(socket, line.slice(5, 100))
    Text(line) ->
      reply(socket, line)
      session(socket, name)
    Binary(data) ->
      send(socket, Binary(data))
      session(socket, name)
    Close(reason) when name != "" ->
      println("${name} closed: ${reason}")
      send(socket, Text("bye"))
    Close(_) -> ()
  end
end

fn same(frame :: Frame) = frame

fn start(socket :: Pid<Frame>) = spawn(session, socket, "")

fn main() do
  Tcp.serve(0, same, start, lines: true)
  Tcp.serve(0, same, start, host: "127.0.0.1")
  let (certificate, key) = (Env.get("CERTIFICATE", ""), Env.get("KEY", ""))
  Tcp.serve(0, same, start, lines: true, certificate: certificate, key: key)
end
