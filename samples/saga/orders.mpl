pub fn approval() -> Signal<Bool> = Signal.of("approval")

fn submit(action :: String, cents :: Int) -> () ! String do
  let request = Http.build(:post, "${Env.get("PROVIDER", "http://localhost:8080")}/${action}")
    |> Http.header("Idempotency-Key", Workflow.idempotency_key())
    |> Http.json(json { order: Workflow.id(), cents: cents })
  case Http.send(request).map(fn response -> response.status end) do
    Ok(status) when status < 300 -> Ok(())
    Ok(status) when status == 402 or status == 422 -> Err("${action} was declined")
    Ok(status) -> Workflow.retry("${action}: status ${status}")
    Err(reason) -> Workflow.retry("${action}: ${reason}")
  end
end

@step pub fn post(action :: String, cents :: Int) -> () ! String = submit(action, cents)

@step(retries: 100) pub fn undo(action :: String, cents :: Int) = submit(action, cents).unwrap()

fn perform(action :: String, opposite :: String, cents :: Int) -> () ! String do
  let outcome = Workflow.attempt(fn -> post(action, cents) end)
  # A request without an answer may have had its effect, so it is undone too.
  if outcome.is_err() or outcome == Ok(Ok(())) do
    Workflow.on_failure(fn -> undo(opposite, cents) end)
  end
  outcome?
end

@workflow pub fn checkout(cents :: Int) -> String ! String do
  perform("reserve", "release", cents)?
  if cents > 50000 and Workflow.receive(approval(), 86400000) != Some(true) do
    return Err("not approved")
  end
  perform("charge", "refund", cents)?
  perform("ship", "recall", cents).map(fn _ -> "shipped" end)
end
