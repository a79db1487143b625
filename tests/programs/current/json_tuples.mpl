struct Entry do
  pair :: (Int, String)
end deriving(Json, Eq, Debug)

struct Route<T> do
  stops :: List<(String, (Float, Float))>
  by_name :: Map<String, (T, Bool)>
  best :: (Int?, List<Int>)?
  raw :: (Json, DateTime, Entry)
end deriving(Json, Eq, Debug)

type Move do
  Jump((Int, Int), String)
  Stay
end deriving(Json, Eq, Debug)

fn encode(value) = Json.encode(value)

fn wrapped(value) = Json.encode((value, [(value, 1)]))

fn noisy(n :: Int) -> (Int, Int?) do
  println("evaluated")
  (n, Some(n))
end

fn entry(text :: String) = case Entry.from_json(text) do
  Ok(found) -> println("${found.pair}")
  Err(message) -> println(message)
end

fn main() do
  println(Json.encode((1, "a \"b\"", 2.5, true, (), None)))
  println(Json.encode([(1, ("x", [Some((2, 3))]))]))
  println(Json.encode(noisy(4)))
  println(json { at: noisy(5), list: [1, 2].zip(["a", "b"]) })
  println(encode((1, ("two", 3.0))))
  println(wrapped(json { a: 1 }))
  println(Json.pretty((1, "a")))
  println(String.join(List.map([(1, 2), (3, 4)], Json.encode), " "))

  let first = Entry { pair: (7, "tea") }
  let route = Route {
    stops: [("home", (1.5, 2.0))],
    by_name: %{"a" => (Jump((1, 2), "up"), true), "b" => (Stay, false)},
    best: Some((None, [1])),
    raw: (json { k: 1 }, DateTime.from_unix_ms(0).unwrap(), first)
  }
  let text = Json.encode(route)
  println(text)
  println("${Route.from_json(text) == Ok(route)}")

  entry("""{"pair": [1, "a"]}""")
  entry("""{"pair": [1, 2]}""")
  entry("""{"pair": ["a", "b"]}""")
  entry("""{"pair": [1]}""")
  entry("""{"pair": [1, "a", 2]}""")
  entry("""{"pair": "ab"}""")
  entry("""{"pair": null}""")
  entry("{}")
  let nested :: List<(Int, (Bool, Int))> ! String = Json.decode(
    "[[1, [true, 2]], [2, [true, 0.5]]]"
  )
  println("${nested}")
  let found :: (Int, Int)? = Json.find(json { at: (3, 4) }, "/at")
  println("${found}")
end
