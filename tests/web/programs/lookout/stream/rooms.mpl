##! Live streams: a room for each project, and one for each level in it.

from Services.Registry import current_pool
from Storage.Accounts import user_of_session
from Storage.Projects import find_project
from Storage.Teams import role_in_team

pub fn room_of(project_id :: String) -> String do
  "project:" <> project_id
end

pub fn level_room(project_id :: String, level :: String) -> String do
  "project:#{project_id}:#{level}"
end

pub fn announce(project_id :: String, level :: String, message :: String) -> Int do
  Ws.broadcast(room_of(project_id), message) + Ws.broadcast(level_room(project_id, level), message)
end

# Parses "/stream/PROJECT?token=TOKEN" into (PROJECT, TOKEN).
fn parse_target(target :: String) -> (String, String) do
  case Regex.captures(~r/^\/stream\/([0-9a-f-]+)\?token=([0-9a-f-]+)$/, target) do
    Some(parts) -> (List.get(parts, 1), List.get(parts, 2))
    None -> ("", "")
  end
end

fn may_watch(project_id :: String, token :: String) -> Bool do
  let pool = current_pool()
  case user_of_session(pool, token) do
    Err(_) -> false
    Ok(user) -> do
      case find_project(pool, project_id) do
        Err(_) -> false
        Ok(project) -> do
          case role_in_team(pool, project.team_id, user.id) do
            Ok(_) -> true
            Err(_) -> false
          end
        end
      end
    end
  end
end

fn on_connect(conn :: Int, target :: String, headers :: Map<String, String>) -> Int do
  let (project_id, token) = parse_target(target)
  if String.length(project_id) > 0 and may_watch(project_id, token) do
    Ws.send(conn, json { kind: "hello", project_id: project_id })
    Ws.join(conn, room_of(project_id))
    1
  else
    0
  end
end

# {"watch": PROJECT, "level": LEVEL} sets a filter. {"watch": PROJECT, "say": TEXT} is a chat line.
fn on_message(conn :: Int, text :: String) do
  let project_id = Json.get(text, "watch")
  let level = Json.get(text, "level")
  let said = Json.get(text, "say")
  if String.length(level) > 0 do
    Ws.leave(conn, room_of(project_id))
    Ws.join(conn, level_room(project_id, level))
    Ws.send(conn, json { kind: "watching", level: level })
  else if String.length(said) > 0 do
    Ws.broadcast_except(room_of(project_id), json { kind: "said", text: said }, conn)
  else
    Ws.send(conn, json { kind: "error", text: "what?" })
  end
  ()
end

fn on_close(conn :: Int, code :: Int, reason :: String) do
  println("[lookout] a stream ended with ${code}")
end

pub fn serve_streams(port :: Int) do
  Ws.serve(on_connect, on_message, on_close, port)
end
