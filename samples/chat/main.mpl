# A chat in the browser: rooms, their history, and who is here.
#
#   ./scripts/meshc run samples/chat
#
# Then open http://localhost:8080. In a second terminal,
#
#   ./scripts/meshc run samples/chat -- 8081
#
# starts another node, which joins the first: people at http://localhost:8081 are in the same rooms. When
# one node ends, the other goes on. What was said is in `chat.db`, where the program was started.

from Hall import Guest, Hall, hall

# What a browser says, as JSON: {"tag": "Say", "fields": ["Hello!"]}
type Request do
  Enter(String, String)
  Say(String)
end deriving(Json)

fn heard(conn :: Int, message :: String) do
  case Request.from_json(message) do
    Ok(Enter(room, name)) when fits(room, 40) && fits(name, 40) -> enter(conn, room, name)
    Ok(Say(text)) when fits(text, 2000) -> Hall.say(hall(), Process.self(), text)
    _ -> Ws.close(conn)
  end
  ()
end

fn fits(text :: String, most :: Int) = String.trim(text) != "" && String.length(text) <= most

fn enter(conn :: Int, room :: String, name :: String) do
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
  HTTP.router()
    |> HTTP.ws_route("/live", fn _ -> () end, heard, fn _ -> () end)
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
