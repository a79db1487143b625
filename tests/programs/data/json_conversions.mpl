# A String that becomes a Json is validated, wherever the conversion happens.
struct Event do
  name :: String = ""
  detail :: Json = "{}"
end deriving(Json)

struct Broken do
  detail :: Json = "1,2"
end deriving(Json)

struct Box<T> do
  item :: T
end deriving(Json)

type Entry do
  Entry(Json)
end deriving(Json)

interface Wrap do
  fn wrap(self, data :: Json) -> Json
end

impl Wrap for Int do
  fn wrap(self, data :: Json) -> Json = envelope(data)
end

impl Wrap for String do
  fn wrap(self, data :: String) -> String = self
end

fn wrapped<T>(value :: T) -> Json where T: Wrap = value.wrap("0")

impl From<Json> for Event do
  fn from(detail :: Json) -> Event = Event { detail: detail }
end

impl From<Int> for Event do
  fn from(number :: Int) -> Event = Event { detail: Json.encode(number) }
end

service Store do
  fn init() -> Json = json {}

  call Replace(text :: String) :: Json do |_|
    (text, text)
  end
end

fn envelope(data :: Json) = json { data: data }

fn slow_envelope(data :: Json) -> Json do
  Timer.sleep(0)
  envelope(data)
end

fn returned(text :: String) -> Json do
  return text
end

fn final_let(text :: String) -> Json do
  let _copy = text
end

fn countdown(n :: Int, text :: String) -> Json = if n == 0 do
  text
else
  countdown(n - 1, text)
end

fn ping(n :: Int, text :: String) -> Json = pong(n, text)

fn pong(n :: Int, text :: String) -> String = if n == 0 do
  text
else
  ping(n - 1, text)
end

fn recursive(n :: Int, text :: String) -> Json do
  if n == 0 do
    return json {}
  end
  if n == 2 do
    return envelope(recursive(1, text))
  end
  text
end

fn recursive_local(text :: String) do
  fn step(0) -> Json = json {}
  fn step(2) = envelope(step(1))
  fn step(_) = text
  step(2)
end

fn failure(text :: String) -> Int ! String = Err(text)

fn propagated(text :: String) -> Int ! Json = Ok(failure(text)?)

fn name_of(event) = envelope(event.name)

fn first_of(texts) = envelope(texts[0])

fn envelopes(texts) = for text in texts do
  envelope(text)
end

fn documents(items :: List<Json>) = items

fn members(fields :: Map<String, Json>) = Json.encode(fields)

fn concatenated(left, right) = left <> right

fn applied(function :: (String) -> Json, text :: String) = envelope(function(text))

fn check(name :: String, convert :: (String) -> String) do
  let injected = Job.await(Job.async(fn -> convert("1,\"admin\":true") end))
  println("${name}: ${convert("[1]")} ${injected.unwrap_or("panic")}")
end

fn main() do
  check("function", envelope)
  check("suspending function", slow_envelope)
  check("argument", fn text -> envelope(text) end)
  check("pipe", fn text ->
    text
      |> String.trim()
      |> envelope()
  end)
  check("method", fn text -> 1.wrap(text) end)
  check("method by name", fn text -> Wrap.wrap(1, text) end)
  check("into", fn text ->
    let event :: Event = text.into()
    event.detail
  end)
  check("selected impl", fn text -> Event.from(text).detail end)
  check("impl result", fn text -> wrapped(text) end)
  check("keyword", fn text -> members(a: text) end)
  check("return", returned)
  check("final let", final_let)
  check("tail call", fn text -> countdown(3, text) end)
  check("mutual recursion", fn text -> ping(2, text) end)
  check("recursive result", fn text -> recursive(2, text) end)
  check("local result", recursive_local)
  check("error", fn text -> "${propagated(text)}" end)
  check("field", fn text -> Event { detail: text }.detail end)
  check("update", fn text -> %{Event {} | detail: text}.detail end)
  check("default", fn text ->
    if text == "[1]" do
      text
    else
      Broken {}.detail
    end
  end)
  check("payload", fn text -> Json.encode(Entry(text)) end)
  check("unknown struct", fn text -> name_of(Event { name: text }) end)
  check("unknown index", fn text -> first_of([text]) end)
  check("unknown loop", fn text -> Json.encode(envelopes([text])) end)
  check("callback", fn text -> Json.encode(List.map([text], envelope)) end)
  check("closure", fn text -> Json.encode(List.map([text], fn (data :: Json) -> data end)) end)
  check("callback result", fn text -> applied(String.trim, text) end)
  check("type argument", fn text -> Json.encode(List.append(documents([json {}]), text)) end)
  check("unwrap_or", fn text -> envelope(Json.parse(text).unwrap_or(text)) end)
  check("branch", fn text ->
    let data :: Json = if text == "" do
      json {}
    else
      text
    end
    json { data: data }
  end)
  check("element", fn text -> Json.encode(documents([json {}, text])) end)
  check("generic <>", fn text -> Json.encode(concatenated(json {}, text).slice(2, 5)) end)
  check("quoted", fn text -> envelope(Json.encode(text)) end)
  check("identity encoder", fn text -> envelope(JSON.encode(text)) end)
  check("concatenation", fn text -> json { data: json {} <> text } end)
  check("nested", fn text ->
    let box = Box { item: text }
    let nested :: Map<String, List<(Int, Box<Json>?)>> = %{"a" => [(1, Some(box))]}
    let (_, item) = nested["a"][0]
    Json.encode(item)
  end)
  check("iterator", fn text ->
    let items :: Iter<Json> = Iter.from([text])
    Json.encode(List.collect(items))
  end)
  check("handler", fn text -> Store.replace(Store.start(), text) end)
  check("send", fn text ->
    let sink :: Pid<Json> = spawn(fn -> () end)
    send(sink, text)
    text
  end)
end
