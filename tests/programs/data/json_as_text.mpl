# Text is not validated unless it can become part of a document.
struct Event do
  name :: String
  detail :: Json
end

type Tree<T> do
  Leaf
  Branch(T, Tree<T>)
end

fn shout(text :: String) = text <> "!"

fn branch(is_found) = if is_found do
  json { id: 1 }
else
  "not found"
end

fn or_name(is_found, name) = if is_found do
  json {}
else
  name
end

fn or_default(text, fallback) = Json.parse(text).unwrap_or(fallback)

interface Describe do
  fn describe(self)
end

impl Describe for Int do
  fn describe(self) = json { number: self }
end

fn loudly(value) = shout(value.describe())

fn embedded_first(document) do
  let wrapped = json { data: document }
  let age :: Int? = Json.find(document, "/age")
  "${wrapped} ${age}"
end

fn embedded_last(document) do
  let age :: Int? = Json.find(document, "/age")
  "${json { data: document }} ${age == document.find("/age")} ${document.describe()}"
end

impl Describe for Json do
  fn describe(self) = json { document: self }
end

impl Display for Event do
  fn to_string(self) -> Json = self.detail
end

fn clause(0) = json {}
fn clause(_) = "clause"

fn local(n) do
  fn pick(0) = json {}
  fn pick(_) = "local"
  pick(n)
end

fn errors() do
  Ok(1).map_err(fn _ -> json {} end)?
  Json.parse("x")
end

fn age(document) -> Int? = Json.find(document, "/age")

fn is_empty(text) = text == json {}

fn concatenated(left, right) = left <> right

fn detail_of(event) = shout(event.detail)

fn renamed(event) = %{event | name: json {}}

fn root(tree :: Tree<String>) = case tree do
  Leaf -> ""
  Branch(text, _) -> text
end

fn early(is_found, fallback) do
  if is_found do
    return json {}
  end
  fallback
end

fn countdown(n :: Int, text :: String) do
  if n == 0 do
    return json {}
  end
  if n > 1 do
    return countdown(n - 1, text)
  end
  text
end

fn read_and_embedded(document) do
  let items = [json {}, document]
  println("${shout(document)} ${document.length()} ${document == "x"}")
  Json.encode(items)
end

fn mixes(text :: String) do
  println("${%{"a" => json {}}.put("b", text)} ${List.concat([json {}], [text])}")
  println("${early(false, text)} ${countdown(3, text)} ${Json.encode([text, json {}])}")
  let parsed = Json.parse(text)
  let quoted = Json.encode(text)
  println(json { literal: parsed.unwrap_or("{}"), quoted: parsed.unwrap_or(quoted) })
  println(Json.encode([Some(json {}), Some("[]"), None]))
  println(Json.encode(%{"a" => json {}}.put("b", "1")))
  println(json { a: or_name(false, json {}), b: or_default(text, "[]"), c: early(false, json {}) })
  println(read_and_embedded(json { id: 1 }))
end

fn main() do
  mixes("not JSON")
  println("${branch(false)} ${branch(true)} ${clause(1)} ${local(1)} ${errors()}")
  println(Json.parse("x").unwrap_or("fallback"))
  println("${List.contains([json {}], "x")} ${json {} == "x"} ${is_empty("x")}")
  println("${Json.parse("{}") == Ok("{}")} ${%{json {} => 1}.get_or("x", 0)} ${[json {}, "x"]}")
  println("${age("x")} ${age(json { age: 7 })} ${JSON.encode("x")}")
  println("${concatenated(json {}, json {})} ${json {}.length()} ${List.map([json {}], shout)}")
  let event = Event {
    name: "",
    detail: "{ \"a\": [ ] }"
  }
  println("${detail_of(event)} ${renamed(event).name} ${root(Branch(json {}, Leaf))}")
  println(Json.pretty(event.detail))
  case json {} do
    "{}" -> println("pattern")
    _ -> ()
  end
  println(Json.encode(["text", json {}]))
  println("${or_name(false, "ann")} ${or_default("x", "bob")} ${loudly(1)}")
  println("${embedded_first(json { age: 7 })} ${embedded_last(json { age: 7 })}")
  println("${event}")
  Log.info("fields", "x")
end
