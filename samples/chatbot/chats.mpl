# The conversation, and the workflow that answers a question. See README.md.

pub struct Message do
  role :: String
  text :: String
end deriving(Json)

pub struct Page do
  messages :: List<Message>
  draft :: List<String>
  is_busy :: Bool
end deriving(Json)

# `attempt` is the attempt of the model that wrote `draft`.
struct State do
  messages :: List<Message> = []
  run :: String? = None
  draft :: List<String> = []
  attempt :: Int = 0
end

# `turn` counts all messages.
struct Prompt do
  turn :: Int
  messages :: List<Message>
end

fn latest(messages :: List<Message>, count :: Int) do
  messages.drop(Math.max(messages.length() - count, 0))
end

fn prompt_of(state :: State) = Prompt {
  turn: state.messages.length(),
  messages: latest(state.messages, 20)
}

fn add(state :: State, role :: String, text :: String) do
  %{state | messages: state.messages.append(Message { role, text }), draft: [], attempt: 0}
end

@entity service Chat do
  fn init(_id :: String) = State {}

  call Ask(question :: String) :: Bool do |state|
    if state.run.is_some() do
      return (state, false)
    end
    let run = Crypto.uuid4()
    let asked = add(%{state | run: Some(run)}, "user", question)
    Workflow.start(run, answer, Service.key(), prompt_of(asked))
    (asked, true)
  end

  call Stop() :: () do |state|
    case state.run do
      Some(run) ->
        Workflow.cancel(Workflow.handle(run, answer))
        (add(%{state | run: None}, "stopped", state.draft.join("")), ())
      None -> (state, ())
    end
  end

  cast Append(turn :: Int, attempt :: Int, text :: String) do |state|
    case compare(attempt, state.attempt) do
      _ when turn != state.messages.length() -> state
      Greater -> %{state | attempt, draft: [text]}
      Equal -> %{state | draft: state.draft.append(text)}
      Less -> state
    end
  end

  # Returns `None` if the user has stopped the answer.
  call Add(turn :: Int, role :: String, text :: String, is_last :: Bool) :: Prompt? do |state|
    if turn != state.messages.length() do
      return (state, None)
    end
    let run = state.run.filter(fn _ -> not is_last end)
    let added = add(%{state | run}, role, text)
    (added, Some(prompt_of(added)))
  end

  watch Page() :: Page do |State { messages, draft, run }|
    let (messages, is_busy) = (latest(messages, 50), run.is_some())
    Page { messages, draft, is_busy }
  end
end

@python("llm.stream") fn stream(messages :: List<Message>) -> Iter<String>
@python("llm.tool", :worker) fn tool(query :: String) -> String

@step(interruptible: true, timeout: 120000, rate: 50)
fn ask_model(chat :: String, prompt :: Prompt) -> String do
  let parts = for tokens in stream(prompt.messages).batch(50) do
    Chat.append(chat, prompt.turn, Workflow.attempt_number(), tokens.join(""))
    tokens.join("")
  end
  parts.join("").trim()
end

@step(interruptible: true, retries: 1) fn call_tool(query :: String) = tool(query)

fn converse(chat :: String, prompt :: Prompt, rounds :: Int) -> ()? do
  let reply = ask_model(chat, prompt)
  let is_last = rounds == 0 or not reply.starts_with("TOOL ")
  let replied = Chat.add(chat, prompt.turn, "assistant", reply, is_last)?
  if is_last do
    return Some(())
  end
  let outcome = Workflow.attempt(fn -> call_tool(reply.slice(5, reply.length())) end)
  let result = outcome.unwrap_or("failed")
  converse(chat, Chat.add(chat, replied.turn, "tool", result, false)?, rounds - 1)
end

@workflow fn answer(chat :: String, prompt :: Prompt) = converse(chat, prompt, 10)
