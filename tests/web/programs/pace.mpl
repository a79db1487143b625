# The server for the WebSocket backpressure tests.

fn said(conn :: Int, text :: String) do
  let long = "x".repeat(100000)
  let results = case text do
    "send" -> for _ in 0..400 do
      Ws.send(conn, long)
    end
    "broadcast" -> for _ in 0..400 do
      Ws.broadcast("room", long)
    end
    _ -> [Ws.send(conn, long.repeat(400))]
  end
  println("${text}: ${results.frequencies()}")
  Ws.send(conn, "done")
end

fn left(_ :: Int, code :: Int, reason :: String) do
  println("left ${code} [${reason}]")
end

fn main() do
  Ws.serve(fn conn -> Ws.join(conn, "room") end, said, left, 0)
end
