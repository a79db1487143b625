# A workflow that waits a day for an approval.
pub fn approval() -> Signal<Bool> = Signal.of("approval")

@step fn pay_back(cents :: Int) = "refunded ${cents}"

@workflow pub fn refund(cents :: Int) -> String ! String do
  case Workflow.receive(approval(), 86400000) do
    Some(true) -> Ok(pay_back(cents))
    _ -> Err("not approved")
  end
end
