pub fn approval() -> Signal<List<Bool>> = Signal.of("approval")

pub fn note() -> Signal<String> = Signal.of("note")

pub fn progress() -> Stream<String> = Stream.of("progress")

@step pub fn charge(cents :: Int) -> Int = cents + 1

@step(retries: 0) fn fail() -> Int = Workflow.retry("no provider")

## Charge for an order after its approval.
@workflow pub fn checkout(id :: String, cents :: List<Int>) -> List<String> ! String do
  case Workflow.receive(approval(), 600000) do
    Some([true]) -> Ok(List.map(cents, fn amount -> "${id}: ${charge(amount)}" end))
    _ -> Err("not approved")
  end
end

@stored("Old.broken") @workflow pub fn broken() -> Int = fail()

@workflow pub fn ranked(priority :: Int) = priority

@workflow fn hidden() = 1

pub fn wait(run :: Run<Result<List<String>, String>>) = Workflow.await(run, 60000)

pub fn latest() = [Workflow.handle("a", checkout)]

pub fn approve<T>(run :: Run<T>, signal :: Signal<List<Bool>>) = Workflow.signal(run, signal, [
  true
])

pub fn describe(status :: RunStatus, state :: RunState, error :: WorkflowError) do
  ("${status.state} ${state} ${error}", status, state, error)
end

pub type Change do
  Plan(Int)
  Quit
end

pub fn is_quit(change :: Change) = change == Quit
