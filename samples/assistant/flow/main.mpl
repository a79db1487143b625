# The workflow of the assistant. See ../README.md.

@python("llm.Function") struct Function do
  name :: String
  arguments :: String
end

@python("llm.ToolCall") struct ToolCall do
  id :: String
  function :: Function
end

@python("llm.Message") struct Message do
  role :: String = "user"
  content :: String
  tool_calls :: List<ToolCall> = []
  tool_call_id :: String? = None
end

# The items are the tokens, and then the whole reply.
@python("llm.stream") fn stream(messages :: List<Message>) -> Iter<Python>
@python("item", :here) fn as_token(item :: Python) -> String ! String
@python("item", :here) fn as_reply(item :: Python) -> Message
@python("llm.run_tool", :worker) fn tool(request :: ToolCall, key :: String) -> String

pub fn approval() -> Signal<Bool> = Signal.of("approval")

# Each event has a kind and a text.
pub fn events() -> Stream<(String, String)> = Stream.of("events")

@step(interruptible: true) fn ask_model(messages :: List<Message>) -> Message do
  let items = for item in stream(messages) do
    Workflow.emit(events(), ("token", as_token(item).unwrap_or("")))
    item
  end
  as_reply(items.last())
end

@step fn run_tool(request :: ToolCall, true) -> String = tool(request, Workflow.idempotency_key())
fn run_tool(_request, false) = "denied"

fn is_approved(request :: ToolCall) -> Bool do
  Workflow.emit(events(), ("approval", request.function.arguments))
  Workflow.receive(approval(), 86400000) == Some(true)
end

fn respond(request :: ToolCall) = Message {
  role: "tool",
  content: run_tool(request, request.function.name != "refund" or is_approved(request)),
  tool_call_id: Some(request.id)
}

fn converse(messages :: List<Message>, round :: Int) -> String do
  Workflow.emit(events(), ("progress", "round ${round}"))
  act(messages, ask_model(messages), round)
end

fn act(_, reply :: Message, round) when reply.tool_calls.is_empty() or round == 9 = reply.content
fn act(past, reply, round) = converse(past ++ [reply] ++ reply.tool_calls.map(respond), round + 1)

@workflow pub fn answer(question :: String) = converse([Message { content: question }], 0)

fn main() = Node.start_from_env().unwrap()
