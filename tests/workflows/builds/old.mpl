# The build that starts the runs. With `serve`, it keeps running until it is killed.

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
  text :: String
end

let fee = 2

let is_repaired = Env.get("REPAIRED", "") != ""

@entity service Stock do
  fn init(key :: String) -> Int = 0

  call Take(count :: Int) :: Int do |taken|
    (taken + count, taken + count)
  end
end

@step fn first(n :: Int) -> Int = n

@step fn second(n :: Int) -> Int = n

@step fn measure(n :: Int) -> Int = n

@step(retries: 0) fn carrier(n :: Int) -> Int do
  if not is_repaired do
    Workflow.retry("postgres://ann:secret@db is down")
  end
  n
end

fn go() -> Signal<Bool> = Signal.of("go")

fn decision() -> Signal<Decision> = Signal.of("decision")

fn note() -> Signal<Note> = Signal.of("note")

fn level() -> Signal<Int> = Signal.of("level")

fn pause() = Workflow.receive(go(), 86400000)

@workflow fn same(n :: Int) -> Bool? do
  println("the body prints")
  Stock.take("tea", first(n + fee))
  Workflow.now()
  Workflow.start("child of ${Workflow.id()}", approval)
  pause()
end

@workflow fn approval() -> Decision? = Workflow.receive(decision(), 86400000)

@workflow fn added() = (first(1), pause())

@workflow fn removed() = (first(1), second(1), pause())

@workflow fn reordered() = (first(1), second(1), pause())

@workflow fn arguments() = (first(1), pause())

@workflow fn step_types() = (measure(1) > 0, pause())

@workflow fn parameters(n :: Int) = pause()

@workflow fn patched() = (first(1), pause())

@workflow fn endless() = (first(1), pause())

@workflow fn dropped() = pause()

@workflow fn failing() -> Int = carrier(1)

@workflow fn stuck() -> Int ! String do
  Workflow.on_failure(fn -> carrier(2) end)
  Err("declined")
end

@workflow fn done() -> Int = first(7)

fn main() do
  if List.contains(Env.args(), "serve") do
    let _ = Workflow.status(Workflow.handle("a", done))
    println("ready")
    Timer.sleep(600000)
  end
  for id in ["a", "b\u{1b}[2J"] do
    Workflow.start(id, added)
    Workflow.start(id, failing)
  end
  let run = Workflow.start("a", same, 1)
  Workflow.signal(run, note(), Note { text: "hi" })
  Workflow.signal(run, level(), 3)
  Workflow.start("a", removed)
  Workflow.start("a", reordered)
  Workflow.start("a", arguments)
  Workflow.start("a", step_types)
  Workflow.start("a", parameters, 1)
  Workflow.start("a", patched)
  Workflow.start("a", dropped)
  Workflow.start("a", stuck)
  Workflow.start("a", done)
  for n in 0..4 do
    Workflow.start("e${n}", endless)
  end
end
