# The program of a node that a token attacks with large requests and requests for large replies.
@entity service Account do
  fn init(_owner :: String) = 0

  call Deposit(cents :: Int) :: Int do |balance|
    (balance + cents, balance + cents)
  end
end

@entity service Shelf do
  fn init(_name :: String) = 0

  call Text(size :: Int) :: String do |count|
    (count + 1, "x".repeat(size))
  end

  call Count(rows :: List<List<Int>>) :: Int do |count|
    (count + 1, rows.length())
  end

  call Keep(text :: String) :: Int do |count|
    Timer.sleep(200)
    (count + 1, text.length())
  end

  cast Put(text :: String) do |count|
    count + text.length()
  end
end

service Desk do
  fn init() = 0

  call Text(size :: Int) :: String do |count|
    (count, "x".repeat(size))
  end

  call Parse(document :: Json) :: Int do |count|
    (count, count)
  end

  cast File(rows :: List<List<Int>>) do |count|
    Timer.sleep(5000)
    count + rows.length()
  end
end

@sharded service Room do
  fn init(_name :: String) = 0

  call Hold(text :: String) :: Int do |count|
    Timer.sleep(5000)
    (count, text.length())
  end
end

pub fn news() -> Group<String> = Group.of("news")

pub fn note() -> Signal<String> = Signal.of("note")

pub fn lines() -> Stream<String> = Stream.of("lines")

@workflow pub fn measure(text :: String) -> Int = text.length()

@workflow pub fn count(rows :: List<List<Int>>) -> Int = rows.length()

@workflow pub fn produce(size :: Int) -> String do
  Workflow.sleep(2000)
  "x".repeat(size)
end

@workflow pub fn listen(size :: Int) -> Int do
  for _ in 0..40 do
    Workflow.emit(lines(), "x".repeat(size))
    Workflow.sleep(1)
  end
  Workflow.receive(note(), 86400000).unwrap_or("").length()
end

actor bystander() do
  case Job.await(Job.async(fn -> Account.deposit("local", 1) end)) do
    Ok(_) -> Timer.sleep(10)
    Err(reason) -> println("FAILED ${reason}")
  end
  bystander()
end

fn main() do
  Node.start(Env.get("NODE", ""), Env.get("COOKIE", ""))
  Global.register("desk", Desk.start())
  Account.deposit("local", 0)
  spawn(bystander)
  println("ready ${Node.self()}")
end
