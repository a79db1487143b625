fn consume(channel :: Channel<Int>) -> List<Int> do
  case Channel.recv(channel, 20000000000) do
    Ok(n) -> n :: consume(channel)
    Err(_) -> []
  end
end

fn share() -> List<Int> do
  let channel = Channel.bounded(20, :reject_newest).unwrap()
  let consumers = List.map([1, 2, 3], fn _ -> Job.async(fn -> consume(channel) end) end)
  for n in 0..20 do
    Timer.apply_after(n / 4 * 1000, fn -> Channel.try_send(channel, n) end)
  end
  consumers.flat_map(fn job -> Job.await(job).unwrap() end).sort()
end

fn serve() do
  Process.install_shutdown_signals()
  HTTP.serve(HTTP.router(), 80)
  File.write("stopped", "by the flag").unwrap()
end

test("each value reaches one receiver") do
  Sim.run(fn ->
    Sim.start("a", fn -> Timer.sleep(600000) end)
    assert_eq(Sim.on("a", share), Ok(Range.to_list(0..20)))
  end)
end

test("a stop lets the server return") do
  Sim.run(fn ->
    Sim.start("a", serve)
    Timer.sleep(1000)
    Sim.stop("a")
    Sim.restart("a")
    assert_eq(Sim.on("a", fn -> File.read("stopped") end), Ok(Ok("by the flag")))
  end)
end

test("a test leaves a delayed call and the shutdown flag") do
  Timer.apply_after(600000, fn -> panic("the test has finished") end)
  Process.request_shutdown()
end

test("the next test starts without the flag, and compares a status") do
  assert(not Process.shutdown_requested())
  assert_eq(send(self(), 1), 0)
  assert_ne(1, send(self(), 1))
  assert_receive 1
  assert_receive 1
end
