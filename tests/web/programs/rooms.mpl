# A node with one room: rooms.mpl NAME. Each input line is the name of a node to connect to.

fn joined(conn :: Int) do
  let _ = Ws.join(conn, "hall")
  Ws.send(conn, "welcome")
end

fn said(conn :: Int, text :: String) do
  case text do
    "much" ->
      let failed = for _ in 0..500 do
        Ws.broadcast_except("hall", "x".repeat(100000), conn)
      end
      println("failed ${List.sum(failed)}")
    _ -> println("failed ${Ws.broadcast_except("hall", text, conn)}")
  end
end

fn relay(conn :: Int, data :: Bytes) do
  Ws.broadcast_bytes_except("hall", data, conn)
  Ws.broadcast_bytes("hall", Bytes.slice(data, 0, 1))
end

fn follow() do
  case IO.read_line() do
    Ok(name) ->
      println("connected ${Node.connect(name)}")
      follow()
    Err(_) -> ()
  end
end

fn main() do
  let started = Node.start("${List.get(Env.args(), 0)}@127.0.0.1:0", "a cookie for tests")
  println("${started} ${Node.self()}")
  let options = Ws.options()
    |> Ws.on_bytes(relay)
  Ws.serve(joined, said, fn conn -> println("left") end, 0, options)
  follow()
end
