# Run-time text never becomes part of a document unless the type Json is written.
struct Box<T> do
  item :: T
end deriving(Json)

fn envelope(data :: Json) = json { data: data }

fn wrap(value) = json { value: value }

fn plain(text :: String) = wrap(text)

fn reply(result :: Int ! String) = case result do
  Ok(n) -> json { n: n }
  Err(message) -> message
end

fn early(text :: String) do
  if text == "" do
    return json {}
  end
  text
end

fn or_default(text, fallback) = Json.parse(text).unwrap_or(fallback)

fn pair(second) = Json.encode([json {}, second])

fn encoded(text :: String, data :: Json) do
  println(json { reply: reply(Err(text)) })
  println(json { early: early(text) })
  println(Json.encode([json {}, text]))
  println(Json.encode([json {}, "not found"]))
  println(Json.encode(%{"a" => json {}}.put("b", text)))
  println(Json.encode(List.append([data], text)))
  println(Json.encode(List.map([data], declared).append(text)))
  println(Json.encode(Box { item: early(text) }))
  println(wrap(Json.parse(text).unwrap_or(text)))
  println(wrap(or_default(text, text)))
  println(pair(text))
  println(pair(1))
  println(List.reduce([text], json {}, fn (_, item) -> item end))
end

fn declared(data :: Json) -> Json = data

fn members(fields :: Map<String, Json>) = Json.encode(fields)

service Latest do
  fn init() = json {}

  cast Put(text :: String) do |_|
    text
  end

  cast Wrap(data) do |_|
    envelope(data)
  end
end

service Fields do
  fn init() = %{}

  call Show() :: String do |fields|
    (fields, members(fields))
  end

  cast Put(text :: String) do |fields|
    Map.put(fields, "a", text)
  end
end

actor archive() do
  receive do
    entry -> println(envelope(entry))
  end
end

fn sent(text :: String) do
  Latest.wrap(Latest.start(), text)
  send(spawn(archive), text)
end

fn recursive(n :: Int, text :: String) do
  if n == 0 do
    return json {}
  end
  if n == 2 do
    return json { inner: recursive(1, text) }
  end
  text
end

fn callback(texts :: List<String>) do
  let wrappers = [fn item -> Json.encode([json {}, item]) end]
  List.map(texts, wrappers[0])
end

fn main() do
  let text = "true"
  println(Json.encode([json {}, text]))
end
