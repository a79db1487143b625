# A browser chat with rooms, history and presence, on plain WebSockets. Without an argument, it is
# the first node. With a port, it joins the first. Messages are stored in `chat.db`.

from Guests import arrive
from Hall import Halls

fn live(request) = Ws.upgrade(request, Socket, fn socket -> spawn(arrive, socket) end)

fn serve(node :: String, port :: Int) do
  Node.start(node, "a long and random secret")
  Node.connect("chat@localhost:4100")
  spawn_link(Halls)
  HTTP.router()
    |> HTTP.on_get("/live", live)
    |> HTTP.static("/", "${Env.folder()}/public")
    |> HTTP.serve(port)
end

fn main() do
  case List.map(Env.args(), String.to_int) do
    [] -> serve("chat@localhost:4100", 8080)
    [Some(port)] -> serve("chat@localhost:0", port)
    _ -> println("usage: socket_chat [PORT]")
  end
end
