# The lifetime of the function of a `Node.call`.

from Nodes import connect, node, on, start

service Counter do
  fn init() = 0

  call Next() :: Int do |n|
    (n + 1, n + 1)
  end
end

fn cluster(check) do
  Sim.run(fn ->
    for machine in ["a", "b"] do
      start(machine, %{})
    end
    assert_eq(connect("b", "a"), 0)
    check()
  end)
end

fn work(ms :: Int) -> Int do
  Sim.note("begun", "${ms}")
  Timer.sleep(ms)
  Sim.note("finished", "${ms}")
  ms
end

fn noted(key :: String) -> List<String> = Sim.history(key).map(fn ((_, text)) -> text end)

# Calls `request` in a new process on `b`, and notes its result.
fn begin(request) do
  on("b", fn -> Process.register("caller", spawn(fn -> Sim.note("result", "${request()}") end)) end)
end

fn work_on(machine :: String, ms :: Int) = Node.call(node(machine), work, ms, timeout: :infinity)

fn use_everything() -> (Int, Int, Int, String) do
  let counter = Counter.start()
  Timer.sleep(15000)
  (
    Counter.next(counter),
    work_on("a", 1).unwrap(),
    work_on("b", 2).unwrap(),
    String.repeat("x", 300000)
  )
end

test("a graceful stop lets a function finish, with its services and its own calls") do
  cluster(fn ->
    begin(fn ->
      Node.call(node("a"), use_everything, timeout: :infinity)
        .map(fn ((a, b, c, text)) -> (a, b, c, text.length()) end)
    end)
    Timer.sleep(500)
    spawn(fn -> Sim.stop("a") end)
    Timer.sleep(500)
    assert_eq(on("b", fn -> work_on("a", 3) end), Err("refused: the node is stopping"))
    Timer.sleep(16000)
    assert_eq(noted("result"), ["Ok((1, 1, 2, 300000))"])
  end)
end

test("a function is stopped at 80 % of the shutdown timeout") do
  cluster(fn ->
    begin(fn -> work_on("a", 21000) end)
    Timer.sleep(500)
    Sim.stop("a")
    Timer.sleep(500)
    assert_eq((noted("result"), noted("finished")), (["Err(exit: shutdown)"], []))
  end)
end

test("a call that crosses the end of a stop is refused or finishes") do
  cluster(fn ->
    spawn(fn ->
      Timer.sleep(5)
      Sim.stop("a")
    end)
    let results = on("b", fn ->
      let jobs = (0..40).map(fn ms ->
        Job.async(fn ->
          Timer.sleep(ms / 3)
          if Node.list() == [] do
            Ok(0)
          else
            work_on("a", 0)
          end
        end)
      end)
      jobs.map(fn job -> Job.await(job).unwrap() end)
    end)
    assert_eq(
      results.filter(fn r -> r != Ok(0) and r != Err("refused: the node is stopping") end),
      []
    )
  end)
end

fn stop_node() -> Int = Job.await(Job.async(Node.stop)).unwrap()

test("`Node.stop` waits for the functions, except for the one that has called it") do
  cluster(fn ->
    begin(fn -> work_on("a", 3000) end)
    Timer.sleep(500)
    assert_eq(on("b", fn -> Node.call(node("a"), stop_node) end), Err("exit: shutdown"))
    Timer.sleep(500)
    assert_eq(noted("result"), ["Ok(3000)"])
  end)
end

test("the exit of the caller stops the function, also after a timeout") do
  cluster(fn ->
    for machine in ["a", "b"] do
      for timeout in [100, 9000] do
        begin(fn -> (Node.call(node(machine), work, 2000, timeout: timeout), Timer.sleep(9000)) end)
        Timer.sleep(500)
        on("b", fn -> Process.exit(Process.whereis("caller"), "shutdown") end)
      end
    end
    Timer.sleep(3000)
    assert_eq((noted("begun").length(), noted("finished")), (4, []))
  end)
end

test("a timeout does not stop the function") do
  cluster(fn ->
    on("b", fn ->
      for machine in ["a", "b"] do
        assert_eq(Node.call(node(machine), work, 2000, timeout: 100), Err("timeout"))
      end
      Timer.sleep(3000)
      assert_eq(count_records(), 0)
    end)
    assert_eq((noted("finished").length(), on("a", count_records)), (2, 0))
  end)
end

@python("call_probe.count_records", :here) fn count_records() -> Int

test("the loss of the connection stops the function") do
  cluster(fn ->
    begin(fn -> work_on("a", 2000) end)
    Timer.sleep(500)
    on("b", fn -> Node.disconnect(node("a")) end)
    Timer.sleep(3000)
    assert_eq((noted("result"), noted("finished")), (["Err(noconnection)"], []))
  end)
end
