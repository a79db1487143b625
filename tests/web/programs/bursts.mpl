# Publishes a burst to all WebSockets, over TLS: bursts.mpl CERTIFICATE KEY

fn room() -> Group<Frame> = Group.of("room")

actor member(socket :: Pid<Frame>) do
  Group.join(room(), socket)
  send(socket, Text("welcome"))
  receive do
    Text(sizes) ->
      for size in sizes.split(" ") do
        Group.publish(room(), Text(String.repeat("x", size.to_int().unwrap())))
      end
      println("published")
      member(socket)
    Binary(_) ->
      Group.publish(room(), Text("last"))
      exit(0)
    Close(_) -> ()
  end
end

fn main() do
  HTTP.router()
    |> HTTP.on_get("/", fn request -> Ws.upgrade(request, fn frame -> frame end, member) end)
    |> HTTP.serve_tls(0, Env.args()[0], Env.args()[1])
end
