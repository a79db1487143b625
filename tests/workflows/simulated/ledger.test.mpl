# A transfer that is cancelled at a random time must post all of its legs or none.

struct Books do
  balance :: Int = 0
  holds :: Map<String, Int> = %{}
end

@entity service Account do
  fn init(_name :: String) = Books {}

  cast Hold(transfer :: String, amount :: Int) do |books|
    %{books | holds: books.holds.put(transfer, amount)}
  end

  cast Release(transfer :: String) do |books|
    %{books | holds: books.holds.delete(transfer)}
  end

  cast Post(transfer :: String) do |books|
    Books {
      balance: books.balance + books.holds.get_or(transfer, 0),
      holds: books.holds.delete(transfer)
    }
  end

  call Read() :: Books do |books|
    (books, books)
  end
end

@workflow fn transfer(commits :: Bool) -> () do
  let legs = [("world", -5), ("ann", 5)]
  for (account, amount) in legs do
    Account.hold(account, Workflow.id(), amount)
    Workflow.on_failure(fn -> Account.release(account, Workflow.id()) end)
  end
  if commits do
    Workflow.commit()
  end
  for (account, _) in legs do
    Account.post(account, Workflow.id())
  end
  ()
end

fn customer(commits :: Bool) -> String do
  let refusals = for number in 0..20 do
    let run = Workflow.start("${number}", transfer, commits)
    Timer.sleep(Random.int(0..40))
    let is_cancelled = Workflow.try_cancel(run)
    let result = Workflow.await(run, 60000)
    if commits do
      assert_eq(result.is_err(), is_cancelled)
    end
    not is_cancelled
  end
  Sim.sometimes("both outcomes", refusals.contains(true) and refusals.contains(false))
  let (world, ann) = (Account.read("world"), Account.read("ann"))
  "${world.balance + ann.balance} created, ${world.holds.size() + ann.holds.size()} held"
end

fn audit(commits :: Bool) do
  for name in ["a", "b"] do
    Sim.start(name, %{}, fn ->
      Node.start_from_env().unwrap()
      Timer.sleep(5000)
      if name == "a" do
        Sim.note("audit", customer(commits))
      end
    end)
  end
  Sim.eventually("the audit", 60000, fn -> Sim.history("audit").length() == 1 end)
  assert_eq(Sim.history("audit").map(fn ((_, text)) -> text end), ["0 created, 0 held"])
end

test("a cancelled transfer conserves money") do
  Sim.run(3, fn -> audit(true) end)
end

test("without the commit, it destroys money") do
  Sim.run(3, fn -> audit(false) end)
end
