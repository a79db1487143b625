# A browser chat with rooms, message history and presence.
#
#   ./scripts/meshc run samples/chat
#
# Then open http://localhost:8080. To start a second node that joins the first, run this in another
# terminal:
#
#   ./scripts/meshc run samples/chat -- 8081
#
# Users at http://localhost:8081 share the same rooms. If one node stops, the other keeps running.
# Messages are stored in `chat.db` in the working directory.

from Hall import Guest, Hall, Halls, hall

# A request from the browser, encoded as JSON: {"tag": "Say", "fields": ["Hello!"]}
type Request do
  Enter(String, String)
  Say(String)
end deriving(Json)

fn on_message(conn :: Int, message :: String) do
  case Request.from_json(message) do
    Ok(Enter(room, name)) when fits(room, 40) && fits(name, 40) -> enter(conn, room, name)
    Ok(Say(text)) when fits(text, 2000) -> Hall.say(hall(), Process.self(), text)
    _ -> Ws.close(conn)
  end
  ()
end

fn fits(text :: String, limit :: Int) = String.trim(text) != "" && String.length(text) <= limit

fn enter(conn :: Int, room :: String, name :: String) do
  # A connection is in one room at a time.
  case Hall.leave(hall(), Process.self()) do
    Some(guest) -> Ws.leave(conn, guest.room)
    None -> 0
  end
  Ws.join(conn, room)
  let lines = Hall.enter(hall(), Process.self(), Guest {
    room: room,
    name: name
  })
  Ws.send(conn, json { lines: lines })
end

fn serve(node :: String, port :: Int) do
  Node.start(node, "a long and random secret")
  Node.connect("chat@localhost:4100")
  spawn_link(Halls)
  HTTP.router()
    |> HTTP.ws_route("/live", fn _ -> () end, on_message, fn _ -> () end)
    |> HTTP.static("/", "${Env.folder()}/public")
    |> HTTP.serve(port)
end

fn main() do
  case List.map(Env.args(), String.to_int) do
    [] -> serve("chat@localhost:4100", 8080)
    [Some(port)] -> serve("chat@localhost:0", port)
    _ -> println("usage: meshc run samples/chat [-- PORT]")
  end
end
