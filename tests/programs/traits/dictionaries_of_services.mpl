interface Describe do
  fn describe(self) -> String
end

impl Describe for Int do
  fn describe(self) = "int"
end

impl Describe for DateTime do
  fn describe(self) = "time"
end

service Log do
  fn init() = ""

  cast Add(value) do |text|
    text <> Json.encode([value]) <> value.describe()
  end

  call Peek(value) :: String do |text|
    (text, text <> value.describe())
  end
end

service Echo do
  fn init() = []

  call Seen() :: List<String> do |seen|
    (seen, seen)
  end

  receive do |seen|
    value -> value.describe() :: seen
  end
end

fn main() do
  let time = DateTime.new(2024, 1, 2).unwrap()
  let log = Log.start()
  Log.add(log, 1)
  Log.add(log, time)
  println(Log.peek(log, 1))
  println(Log.peek(log, time, timeout: 1000))
  println("${[time].map(fn value -> Log.peek(log, value).length() end)}")
  let (times, numbers) = (Echo.start(), Echo.start())
  send(times, time)
  send(numbers, 1)
  println("${Echo.seen(times)} ${Echo.seen(numbers)}")
end
