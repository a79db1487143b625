# The hall service tracks the guests in each room and stores the message history.

pub struct Guest do
  room :: String
  name :: String
end

struct State do
  history :: SqliteConn
  guests :: Map<Pid, Guest>
end

service Hall do
  fn init(file :: String) do
    Process.trap_exit(true)
    State {
      history: open(file),
      guests: %{}
    }
  end

  # Each guest is the process of one WebSocket connection. The link notifies the hall when that
  # process exits. If the hall exits, the link closes every connection, and the browsers reconnect
  # to a new hall.
  call Enter(pid :: Pid, guest :: Guest) :: List<Map<String, String>> do |old|
    Process.link(pid)
    let state = %{old | guests: Map.put(old.guests, pid, guest)}
    broadcast_people(state, guest.room)
    (state, latest(state, guest.room))
  end

  # Reply with the guest that has left, or with None if the process was in no room.
  call Leave(pid :: Pid) :: Option<Guest> do |state|
    (remove_guest(state, pid), Map.find(state.guests, pid))
  end

  cast Say(pid :: Pid, text :: String) do |state|
    case Map.find(state.guests, pid) do
      Some(guest) -> broadcast_line(state, guest, text)
      None -> ()
    end
    state
  end

  receive do |old|
    (:exit, pid, _) -> remove_guest(old, pid)
  end

  # A link does not carry an orderly stop, as when the hall moves to another node.
  terminate do |state|
    for pid in Map.keys(state.guests) do
      Process.exit(pid, "the hall has moved")
    end
  end
end

fn hall_name() -> Name<Hall> = Name.of("hall")

# One node runs the hall, and the others stand by.
pub supervisor Halls do
  child hall do
    start: fn -> Singleton.start(hall_name(), fn -> Hall.start("chat.db") end) end
  end
end

pub fn hall() -> Pid<Hall> = Singleton.get(hall_name())

fn remove_guest(old :: State, pid :: Pid) -> State do
  let state = %{old | guests: Map.delete(old.guests, pid)}
  case Map.find(old.guests, pid) do
    Some(guest) -> broadcast_people(state, guest.room)
    None -> ()
  end
  state
end

fn broadcast_people(state :: State, room :: String) do
  let names = for guest in Map.values(state.guests) when guest.room == room do
    guest.name
  end
  Ws.broadcast(room, json { people: names })
end

fn broadcast_line(state :: State, guest :: Guest, text :: String) do
  let line = rows(
    state.history,
    "INSERT INTO lines (room, name, text) VALUES (?, ?, ?) RETURNING *",
    [guest.room, guest.name, text]
  )
  Ws.broadcast(guest.room, json { lines: line })
end

fn latest(state :: State, room :: String) do
  rows(state.history, "SELECT * FROM lines WHERE room = ? ORDER BY id DESC LIMIT 100", [room])
end

fn open(file :: String) -> SqliteConn do
  case Sqlite.open(file) do
    Ok(history) -> do
      rows(
        history,
        "CREATE TABLE IF NOT EXISTS lines (id INTEGER PRIMARY KEY, room TEXT, name TEXT,
        text TEXT, at TEXT DEFAULT (strftime('%Y-%m-%dT%H:%M:%SZ')))",
        []
      )
      history
    end
    Err(reason) -> panic("${file}: ${reason}")
  end
end

fn rows(history :: SqliteConn, sql :: String, values :: List<String>) -> List<Map<String, String>> do
  case Sqlite.query(history, sql, values) do
    Ok(found) -> found
    Err(reason) -> do
      Log.error("history query failed: ${reason}")
      []
    end
  end
end
