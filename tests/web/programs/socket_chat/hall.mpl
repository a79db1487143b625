# The hall service stores the message history of all rooms.

service Hall do
  fn init(file :: String) = open(file)

  # Reply with a list of the stored line, which is empty if the query has failed.
  call Record(room :: String, name :: String, text :: String) :: List<Map<String, String>> do |history|
    let sql = "INSERT INTO lines (room, name, text) VALUES (?, ?, ?) RETURNING *"
    (history, rows(history, sql, [room, name, text]))
  end

  call Latest(room :: String) :: List<Map<String, String>> do |history|
    let sql = "SELECT * FROM lines WHERE room = ? ORDER BY id DESC LIMIT 100"
    (history, rows(history, sql, [room]))
  end
end

fn hall_name() -> Name<Hall> = Name.of("hall")

# One node runs the hall, and the others stand by. The settings keep a burst of crashes from
# stopping one node after the other.
pub supervisor Halls do
  backoff: 100
  max_backoff: 2000
  max_restarts: 100
  child hall do
    start: fn -> Singleton.start(hall_name(), fn -> Hall.start("chat.db") end) end
  end
end

pub fn hall() -> Pid<Hall> = Singleton.get(hall_name())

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
