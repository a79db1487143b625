# A guest is the process that owns the WebSocket of one browser.

from Hall import Hall, hall

pub type Input do
  Socket(Frame)
  Joined(Pid<Input>)
  Left(Pid<Input>)
  Hello(Pid<Input>, String, String)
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
  people :: Map<Pid<Input>, String>
end

# Each room has two groups, which span all nodes.
fn sockets(room :: String) -> Group<Frame> = Group.of("sockets/${room}")

fn guests(room :: String) -> Group<Input> = Group.of("guests/${room}")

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
  Group.subscribe(guests(room), Joined, Left)
  Group.join(guests(room), self())
  Group.join(sockets(room), socket)
  send(socket, Text(json { lines: Hall.latest(hall(), room) }))
  chat(Seat {
    socket: socket,
    room: room,
    name: name,
    people: %{}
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
        Group.leave(guests(seat.room), self())
        Group.unsubscribe(guests(seat.room))
        enter(seat.socket, room, name)
      None -> ()
    end
    Joined(guest) ->
      send(guest, Hello(self(), seat.room, seat.name))
      chat(seat)
    Hello(guest, room, name) when room == seat.room -> show(seat, seat.people.put(guest, name))
    # This greeting was meant for the previous room.
    Hello(_, _, _) -> chat(seat)
    # The guest has entered another room, or has lost its browser or its node.
    Left(guest) -> show(seat, seat.people.delete(guest))
  end
end

fn show(seat :: Seat, people :: Map<Pid<Input>, String>) do
  send(seat.socket, Text(json { people: people.values().sort() }))
  chat(%{seat | people})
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
