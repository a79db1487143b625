from Rooms import Room

fn param(request, name) = Request.param(request, name).unwrap()

# The room's name is the key of an entity, which has at most 512 bytes.
fn in_room(request, respond) do
  let room = param(request, "room")
  if room.length() > 64 do
    HTTP.response(400, json { error: "a room's name has at most 64 characters" })
  else
    HTTP.response(200, respond(room))
  end
end

fn score(request) do
  in_room(request, fn room -> json { points: Room.score(room, param(request, "player")) } end)
end

fn scores(request) = in_room(request, fn room -> Json.encode(Room.scores(room)) end)

pub fn router() do
  HTTP.router()
    |> HTTP.on_post("/rooms/:room/:player", score)
    |> HTTP.on_get("/rooms/:room", scores)
end
