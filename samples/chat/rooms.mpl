pub struct Message do
  id :: Int
  user :: String
  text :: String
  at :: DateTime
end deriving(Json)

# A message's id is its index. An erased message leaves `None`, so that no other id changes.
pub struct History do
  messages :: List<Message?> = []
  erased :: Int = 0
end deriving(Json)

struct RoomSize do
  messages :: Int
end deriving(Row)

@entity service Room do
  fn init(_name :: String) = History {}
  fn view(history) = RoomSize { messages: history.messages.length() - history.erased }

  call Say(user :: String, text :: String) :: () do |history|
    let (id, at) = (history.messages.length(), DateTime.utc_now())
    (%{history | messages: history.messages.append(Some(Message { id, user, text, at }))}, ())
  end

  call Erase(user :: String) :: () do |history|
    let messages = history.messages.map(fn slot -> slot.filter(fn m -> m.user != user end) end)
    (%{history | messages, erased: messages.count(Option.is_none)}, ())
  end

  # The last 50 messages that precede the id `before` and contain `text`, newest first.
  watch Page(before :: Int?, text :: String) :: History do |history|
    let stop = Math.min(before.unwrap_or(history.messages.length()), history.messages.length())
    let earlier = Iter.map(0..stop, fn age -> history.messages.get(stop - 1 - age) end)
    let matches = fn message -> message.text.to_lower().contains(text.to_lower()) end
    let found = earlier.filter(fn slot -> slot.map(matches) == Some(true) end)
    %{history | messages: found.take(50).collect()}
  end
end

@step pub fn rooms() = Pool.query(Entity.database(), "SELECT * FROM room_size", []).unwrap()

# A workflow continues after a crash, so an erasure cannot stop halfway.
@workflow pub fn erase(user :: String) = rooms().map(fn row -> Room.erase(row.get("key"), user) end)
