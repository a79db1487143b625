struct Token do
  text :: String
end

fn tokens() -> Stream<Token> = Stream.of("tokens")

fn go() -> Signal<()> = Signal.of("go")

fn say(text :: String) = Workflow.emit(tokens(), Token { text })

@entity service Tries do
  fn init(_id :: String) = 0

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end
end

@step fn talk() do
  let number = Tries.next(Workflow.id(), id: Crypto.uuid4())
  Job.await(Job.async(fn -> say("try ${number}") end)).unwrap()
  if number == 1 do
    Workflow.retry("busy")
  end
end

@workflow fn chat() do
  say("hello")
  talk()
  Workflow.receive(go(), :infinity)
  say("bye")
end

fn describe(item :: Result<(Int, StreamEvent<Token>), WorkflowError>) -> String do
  case item do
    Ok((_, Emitted(token))) -> token.text
    Ok((_, event)) -> "${event}"
    Err(error) -> "${error}"
  end
end

test("a reader follows a run through a retry, and resumes at an offset") do
  let run = Workflow.start("a", chat)
  let items = Workflow.read(run, tokens(), 0, :infinity)
  assert_eq(items.take(2).map(describe).collect(), ["hello", "try 1"])
  Entity.advance(60000)
  let (offset, event) = items.next().unwrap().unwrap()
  assert_eq(event, Reset(1))
  Workflow.signal(run, go(), ())
  assert_eq(items.map(describe).collect(), ["try 2", "bye"])
  assert_eq(Workflow.read(run, tokens(), offset, 0).map(describe).collect(), ["try 2", "bye"])
end

test("the last item is the reason why a run has not completed") do
  let run = Workflow.start("b", chat)
  Entity.advance(60000)
  assert_eq(describe(List.collect(Workflow.read(run, tokens(), 0, 0)).last()), "Timeout")
  Workflow.cancel(run)
  assert_eq(describe(List.collect(Workflow.read(run, tokens(), 0, 5000)).last()), "Cancelled")
end
