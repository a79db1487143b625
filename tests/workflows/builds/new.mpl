# The next build after old.mpl. Loading it as a server would fail in several ways.

type Decision do
  Approve(Limit<Int>)
  Reject
end

struct Limit<T> do
  amount :: T
  note :: String = "none"
  until :: DateTime?
end

struct Note do
  text :: Int
end

@python("server_only.Client") type Client

@python("server_only.connect") fn connect() -> Client

interface Named do
  fn name(self) -> String
end

impl Named for Int do
  fn name(self) -> String = "number"
end

impl Named for Client do
  fn name(self) -> String = "client"
end

fn describe<T>(value :: T) -> String where T: Named = value.name()

fn noisy(n :: Int) -> Int do
  println("the initializer prints")
  n
end

let base = noisy(1)

let fee = base * 2

let token = Option.expect(Map.find(%{"" => 1}, Env.get("TOKEN", "unset")), "TOKEN is not set")

@entity service Stock do
  fn init(key :: String) -> Int = 0

  call Take(count :: Int) :: Int do |_taken|
    panic("an entity was called")
  end
end

@step fn first(n :: Int) -> Int = panic("a step has run for ${describe(connect())} with ${token}")

@step fn second(n :: Int) -> Int = first(n)

@step fn measure(n :: Int) -> String = "${first(n)}"

@step fn carrier(n :: Int) -> Int = first(n)

fn go() -> Signal<Bool> = Signal.of("go")

fn decision() -> Signal<Decision> = Signal.of("decision")

fn note() -> Signal<Note> = Signal.of("note")

fn level() -> Signal<Float> = Signal.of("level")

fn pause() = Workflow.receive(go(), 86400000)

fn spin(n :: Int) -> Int = spin(n + 1)  # endless

@workflow fn same(n :: Int) -> Bool? do
  println("the body prints")
  Stock.take("tea", first(n + fee))
  Workflow.now()
  Workflow.start("child of ${Workflow.id()}", approval)
  pause()
end

@workflow fn approval() -> Decision? = Workflow.receive(decision(), 86400000)

@workflow fn added() do
  let n = first(1)
  second(1)  # added
  (n, pause())
end

@workflow fn removed() = (first(1), 1, Workflow.receive(go(), 1))  # removed

@workflow fn reordered() do
  let n = second(1)  # reordered
  (first(1), n, pause())
end

@workflow fn arguments() = (first(2), pause())  # arguments

@workflow fn step_types() = (measure(1) != "", pause())  # step_types

@workflow fn parameters(n :: String) = pause()  # parameters

@workflow fn patched() do
  let n = first(1)
  if Workflow.patched("second") do
    second(1)
  end
  (n, pause())
end

@workflow fn endless() = (spin(first(1)), pause())

@workflow fn failing() -> Int = carrier(3)

@workflow fn stuck() -> Int ! String do
  Workflow.on_failure(fn -> carrier(2) end)
  Err("declined")
end

@workflow(cron: "* * * * *") fn report(due :: DateTime) = first(1)

fn main() = panic("main has run")
