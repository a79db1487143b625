# The types select each impl, although these types share run-time classes.
type Numbers = List<Int>

type Words = List<String>

interface Codec do
  fn encode(self) -> String
  fn decode(text :: String) -> Self?
  fn framed(self) -> String do
    "<${self.encode()}>"
  end
end

impl Codec for Int do
  fn encode(self) = "${self}"
  fn decode(text) = String.to_int(text)
end

impl Codec for DateTime do
  fn encode(self) = "time"
  fn decode(_text) = None
end

impl Codec for List where T: Codec do
  fn encode(self) = self.map(Codec.encode).join(",")
  fn decode(text) = Some(text.split(",").filter_map(fn part -> T.decode(part) end))
end

impl Codec for Option where T: Codec do
  fn encode(self) = self.map(fn value -> value.framed() end).unwrap_or("-")
  fn decode(text) = Some(T.decode(text))
end

fn round_trip<T>(value :: T) -> T? where T: Codec = T.decode(value.encode())

fn framed_twice(value) = [value, value].framed()

fn nested<T>(value :: T, depth :: Int) -> String where T: Codec do
  if depth == 0 do
    value.encode()
  else
    nested(Some(value), depth - 1)
  end
end

interface Describe do
  fn describe(self) -> String
end

impl Describe for Numbers do
  fn describe(self) = "numbers"
end

impl Describe for Words do
  fn describe(self) = "words"
end

actor printer(items, parent) do
  send(parent, items.describe())
end

fn start(items, parent) = spawn(printer, items, parent)

supervisor Printers(items, parent) do
  child first do
    start: fn -> spawn_link(printer, items, parent) end
    restart: temporary
  end
end

fn main() do
  let time = DateTime.new(2024, 1, 2).unwrap()
  println(
    "${round_trip([1, 2])} ${round_trip(time)} ${framed_twice(time)} ${framed_twice(Some(3))}"
  )
  println(nested(7, 3))
  let kind = fn items -> items.describe() end
  println("${kind([1])} ${kind(["a"])} ${[].framed() == [1].take(0).framed()}")
  let me = Process.self()
  start([1], me)
  receive do
    text -> println(text)
  end
  start(["a"], me)
  receive do
    text -> println(text)
  end
  spawn(Printers, ["b"], me)
  receive do
    text -> println(text)
  end
end
