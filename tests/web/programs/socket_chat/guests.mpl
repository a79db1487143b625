# A guest is the process that owns the WebSocket of one browser.

from Hall import Hall, hall

pub type Input do
  Socket(Frame)
  People(List<String>)
end

# A request from the browser, encoded as JSON: {"tag": "Say", "fields": ["Hello!"]}
type Request do
  Enter(String, String)
  Say(String)
end deriving(Json)

struct Seat do
  socket :: Pid<Frame>
  room :: String
  name :: String
end

# The sockets of a room, on all nodes.
fn sockets(room :: String) -> Group<Frame> = Group.of("sockets/${room}")

# A name leaves the presence when its guest enters another room, or loses its browser or its node.
@sharded(idle: 60000) service Room do
  fn init(_room :: String) = ()

  watch Names() :: List<String> do |_, names|
    names.sort()
  end
end

# The guest is in no room yet. When this function returns, the socket closes.
pub fn arrive(socket :: Pid<Frame>) do
  receive do
    Socket(frame) -> case parse(frame) do
      Some(Enter(room, name)) -> enter(socket, room, name)
      Some(Say(_)) -> arrive(socket)
      None -> ()
    end
  end
end

fn enter(socket :: Pid<Frame>, room :: String, name :: String) do
  Watch.subscribe(Room.names(room, as: name), People)
  Group.join(sockets(room), socket)
  send(socket, Text(json { lines: Hall.latest(hall(), room) }))
  chat(Seat {
    socket: socket,
    room: room,
    name: name
  })
end

fn chat(seat :: Seat) do
  receive do
    Socket(frame) -> case parse(frame) do
      Some(Say(text)) ->
        let lines = Hall.record(hall(), seat.room, seat.name, text)
        Group.publish(sockets(seat.room), Text(json { lines: lines }))
        chat(seat)
      Some(Enter(room, name)) ->
        Group.leave(sockets(seat.room), seat.socket)
        Watch.unsubscribe(Room.names(seat.room))
        enter(seat.socket, room, name)
      None -> ()
    end
    People(names) ->
      send(seat.socket, Text(json { people: names }))
      chat(seat)
  end
end

# Return None for `Close` and for an invalid request.
fn parse(frame :: Frame) -> Request? do
  case frame do
    Text(message) -> Request.from_json(message).ok().filter(is_valid)
    _ -> None
  end
end

fn is_valid(request :: Request) do
  case request do
    Enter(room, name) -> fits(room, 40) && fits(name, 40)
    Say(text) -> fits(text, 2000)
  end
end

fn fits(text :: String, limit :: Int) = String.trim(text) != "" && String.length(text) <= limit
