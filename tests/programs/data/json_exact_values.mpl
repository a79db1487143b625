# Numbers and timestamps either round-trip through JSON exactly or produce an error.
struct Reading do
  count :: Int
  level :: Float?
end deriving(Json, Debug)

struct Box<T> do
  item :: T
end deriving(Json)

struct Event do
  at :: DateTime
  until :: DateTime?
  history :: Map<String, List<DateTime>>
end deriving(Json, Eq)

type Change do
  Moved(DateTime)
end deriving(Json, Eq)

fn encoded(value) = Json.encode([value])

fn reading(count, level) = Reading.from_json("{\"count\":${count},\"level\":${level}}")

fn main() do
  println("${reading("1e3", "2.50")}")
  println("${reading("1.9", "1")}")
  println("${reading("9223372036854775808", "1")}")
  println("${reading("1", "1e400")}")

  let text = "{\"a\":1.9,\"b\":9007199254740993.0,\"c\":[1e400,123456789012345678901]}"
  let a :: Int? = Json.find(text, "/a")
  let b :: Int? = Json.find(text, "/b")
  println("${a} ${b} ${Json.get(text, "c")} ${Json.parse(text) == Ok(text)}")

  let at = DateTime.from_iso8601("2024-03-10T07:00:00.250+01:00")?
  let far = [DateTime.new(-44, 3, 15)?, DateTime.new(123456, 1, 1)?]
  let event = Event {
    at: at,
    until: Some(at),
    history: %{"far" => far}
  }
  println(Json.encode(event))
  println("${Event.from_json(Json.encode(event)) == Ok(event)}")
  println("${Change.from_json(Json.encode(Moved(at))) == Ok(Moved(at))}")
  println("${encoded(at)} ${encoded(7)} ${encoded(Box { item: at })} ${json { at: at }}")
  println(Json.pretty(at))
  for wrong in ["1710050400250", "\"2024-03-10T07:00:00\"", "\"+999999-01-01T00:00:00Z\""] do
    let decoded :: DateTime ! String = Json.decode(wrong)
    println("${decoded}")
  end
end
