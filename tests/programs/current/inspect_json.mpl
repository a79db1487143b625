struct Event do
  name :: String
  body :: Json
end

fn debug(x) = x.inspect()

fn in_list(x) = [x].inspect()

fn main() do
  let body = json { text: "a\"b" }
  println(body.inspect())
  println([body].inspect())
  println(("s", Some(body)).inspect())
  println(%{"k" => body}.inspect())
  let event = Event {
    name: "n",
    body: body
  }
  println(event.inspect())
  println("${event}")
  println("${debug(body)} ${in_list(body)} ${in_list("s")}")
  let parsed = Json.parse("[1, \"x\"]")
  println(parsed.inspect())
  let text :: String = body
  println(text.inspect())
  println(IO.inspect(body))
end
