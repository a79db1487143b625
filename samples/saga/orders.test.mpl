from Orders import approval, checkout, post, undo

@entity service Requests do
  fn init() -> List<String> = []

  call Add(action :: String) :: List<String> do |actions|
    (actions.append(action), actions)
  end

  call All() :: List<String> do |actions|
    (actions, actions.dedup())
  end
end

# Place an order with a provider that declines one action, and never answers another.
fn place(cents :: Int, declined :: String, silent :: String) do
  let provider = fn action, _cents ->
    Requests.add(action)
    if action == silent do
      Workflow.retry("no answer")
    end
    if action == declined do
      Err("declined")
    else
      Ok(())
    end
  end
  Test.stub(post, provider)
  Test.stub(undo, fn action, cents -> provider(action, cents).unwrap() end)
  Workflow.start("order", checkout, cents)
end

test("an approved order is shipped") do
  let run = place(60000, "", "")
  Entity.advance(3600000)
  Entity.restart()
  Workflow.signal(run, approval(), true)
  assert_eq(Workflow.await(run, 30000), Ok(Ok("shipped")))
  assert_eq(Requests.all(), ["reserve", "charge", "ship"])
end

test("an order without approval is released after a day") do
  let run = place(60000, "", "")
  Entity.advance(86400000)
  assert_eq(Workflow.await(run, 30000), Ok(Err("not approved")))
  assert_eq(Requests.all(), ["reserve", "release"])
end

test("a declined shipment is refunded") do
  let run = place(100, "ship", "")
  assert_eq(Workflow.await(run, 30000), Ok(Err("declined")))
  assert_eq(Requests.all(), ["reserve", "charge", "ship", "refund", "release"])
end

test("a charge without an answer is refunded") do
  let run = place(100, "", "charge")
  Entity.advance(60000)
  assert_eq(Workflow.await(run, 30000), Ok(Err("no answer")))
  assert_eq(Requests.all(), ["reserve", "charge", "refund", "release"])
end
