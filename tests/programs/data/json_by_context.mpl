# `Json.decode` and `Json.find` return the type that the call site expects, even when that type
# comes from the caller of a generic function.
struct Row do
  id :: Int
  name :: String?
end deriving(Json)

struct Box<T> do
  item :: T
end deriving(Json)

interface Source do
  fn value(self) -> Int ! String
end

impl Source for Row do
  fn value(self) = Json.decode("${self.id}")
end

fn load<T>(text :: String) -> T ! String where T: FromJson do
  Json.decode(text)
end

fn boxed(text) = Box.from_json(text)

fn all<T>(texts :: List<String>) -> List<T> where T: FromJson do
  texts.flat_map(fn text ->
    case load(text) do
      Ok(found) -> [found]
      Err(_) -> []
    end
  end)
end

fn local(text) do
  let read = fn t -> Json.decode(t) end
  fn again(t) do
    Json.decode(t)
  end
  let a :: Int ! String = read(text)
  let b :: String ! String = again("\"s\"")
  println("${a} ${b}")
  again(text)
end

fn even(text, n) = if n == 0 do
  Json.decode(text)
else
  odd(text, n - 1)
end

fn odd(text, n) = if n == 0 do
  Err("odd")
else
  even(text, n - 1)
end

fn count(text :: String) -> Int ! String do
  let rows :: List<Row> = Json.decode(text)?
  Ok(rows.length())
end

service Store do
  fn init() -> Int do
    0
  end

  call Read(text) :: Int ! String do |n|
    (n, Json.decode(text))
  end
end

fn document(text :: String) -> Json do
  case Json.parse(text) do
    Ok(found) -> found
    Err(reason) -> panic(reason)
  end
end

fn main() do
  let list :: List<Int> ! String = Json.decode("[1, 2]")
  println(
    "${list} ${count("[{\"id\":1},{\"id\":2,\"name\":\"x\"}]")} ${count("[{\"id\":\"1\"}]")} ${count("[")}"
  )
  let row :: Row ! String = load("{\"id\":1}")
  let map :: Map<String, Json> ! String = load("{\"id\": 1, \"a\": [\"b\"]}")
  let box :: Box<Row> ! String = boxed("{\"item\":{\"id\":1}}")
  let other :: Box<List<String>> ! String = boxed("{\"item\":[\"a\"]}")
  println("${row} ${map} ${box} ${other}")
  let numbers :: List<Float> = all(["1", "x", "2.5"])
  let last :: Float ! String = local("12")
  let deep :: List<Int> ! String = even("[3]", 4)
  println("${numbers} ${last} ${deep}")
  let decode = Json.decode
  let text :: String ! String = decode("\"u\"")
  let several :: List<Bool ! String> = ["true", "1"].map(Json.decode)
  println("${text} ${several}")
  println("${Row { id: 5, name: None }.value()} ${Store.read(Store.start(), "6")}")

  let doc = document(
    "{\"users\": [{\"age\": 7, \"tags\": [\"a/b\"]}], \"a/b\": 1, \"m~n\": 2, \"\": 3, \"gone\": null}"
  )
  let age :: Int? = Json.find(doc, "/users/0/age")
  let wrong :: String? = doc.find("/users/0/age")
  let users :: List<Json>? = doc.find("/users")
  let tags :: List<String>? = doc.find("/users/0/tags")
  println("${age} ${wrong} ${users} ${tags}")
  let names = [
    "/a~1b",
    "/m~0n",
    "/",
    "/gone",
    "/users/1",
    "/users/00",
    "/users/-",
    "/a~1b/0",
    "/nope"
  ]
  let found :: List<Int?> = names.map(fn path -> doc.find(path) end)
  println("${found}")
  let whole :: Json? = Json.find("[1.50]", "")
  let none :: Json? = Json.find("null", "")
  let broken :: Json? = Json.find("[", "")
  println("${whole} ${none} ${broken}")
  let exact :: Decimal? = Json.find("{\"price\": 1.50}", "/price")
  println("${exact}")
  println(Json.pretty(%{"a" => [Some(1), None], "b" => [], "c" => [Some(2)]}))
  println(Json.pretty([json { a: %{"x: [1,2]" => "{\"y\", \\"}, e: json {} }]))
end
