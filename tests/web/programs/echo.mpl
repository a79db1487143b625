# An echo server for the WebSocket conformance suite.

fn main() do
  let options = Ws.options()
    |> Ws.on_bytes(fn conn, data -> Ws.send_bytes(conn, data) end)
  Ws.serve(
    fn conn -> conn end,
    fn conn, text -> Ws.send(conn, text) end,
    fn conn -> conn end,
    0,
    options
  )
end
