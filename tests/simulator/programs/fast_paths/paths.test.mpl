@python("sabotage.lose_inline_state") fn lose_inline_state() -> ()

@python("sabotage.corrupt_handed_requests") fn corrupt_handed_requests() -> ()

@python("sabotage.negate_in_send") fn negate_in_send() -> ()

@python("sabotage.lose_inline_rows") fn lose_inline_rows() -> ()

@python("sabotage.seed") fn seed() -> Int

@python("sabotage.traced") fn traced(prefix :: String) -> Int

service Counter do
  fn init() = 0

  call Add(n :: Int) :: Int do |count|
    (count + n, count + n)
  end

  call Echo(n :: Int) :: Int do |count|
    Timer.sleep(1)
    (count, n)
  end
end

actor receiver() do
  receive do
    n -> Sim.note("received", "${n + 0}")
  end
  receiver()
end

fn flood(target :: Pid<Int>, count :: Int) do
  for n in 0..count do
    send(target, 700 + n)
  end
  ()
end

fn idle_counter() do
  let counter = Counter.start()
  Timer.sleep(1)
  counter
end

fn adds_correctly() do
  let counter = idle_counter()
  Counter.add(counter, 1)
  Counter.add(counter, 1) == 2
end

test("only the seeds with fast paths see their bugs") do
  Sim.run(8, fn ->
    let is_slow = seed() != 3 and seed() != 6
    lose_inline_state()
    assert_eq(adds_correctly(), is_slow)
    corrupt_handed_requests()
    let counter = idle_counter()
    Counter.echo(counter, 5)
    assert_eq(Counter.echo(counter, 5) == 5, is_slow)
    negate_in_send()
    flood(spawn(receiver), 20)
    Timer.sleep(10)
    assert_eq(Sim.history("received").all(fn ((_, n)) -> n.starts_with("-") end), is_slow)
    assert_eq(["Counter.add", "Counter.echo", "reply"].map(traced), [2, 2, 4])
    assert_eq(traced("7") + traced("-7"), 20)
    let db = Sqlite.open(":memory:").unwrap()
    lose_inline_rows()
    assert_eq(Sqlite.query(db, "SELECT 1", []).unwrap().length() == 1, is_slow)
  end)
end

test("a planted bug") do
  Sim.run(8, fn ->
    lose_inline_state()
    assert(adds_correctly())
  end)
end

actor poller(counter) do
  Counter.add(counter, 1)
  poller(counter)
end

actor sender(target :: Pid<Int>) do
  flood(target, 1000000000)
end

test("busy processes do not delay a timer") do
  Sim.run(4, fn ->
    if seed() == 3 do
      let counter = idle_counter()
      let start = Timer.now_ms()
      spawn(poller, counter)
      Timer.sleep(10)
      spawn(sender, spawn(receiver))
      Timer.sleep(10)
      assert(Timer.now_ms() - start < 60)
      assert(Counter.add(counter, 0) < 3000)
    end
  end)
end
