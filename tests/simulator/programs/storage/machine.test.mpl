@python("outside.observe") fn observe() -> String
@python("outside.attempt") fn attempt(name :: String) -> ()
@python("outside.scope()", :with) fn scope<T>(body :: Fun(Int) -> T) -> T
@python("outside.apply") fn apply(function :: Fun(Int) -> Int) -> Int
@python("outside.clocks") fn clocks() -> List<Int>
@python("outside.encoded_node_name") fn encoded_node_name() -> String
@python("outside.host_names") fn host_names() -> List<String>
@python("outside.identity") fn identity() -> List<String>
@python("outside.constants") fn constants() -> String
@python("outside.use_descriptors") fn use_descriptors() -> Int

fn idle() = Timer.sleep(3600000)

fn router() = HTTP.route(HTTP.router(), "/", fn _request -> HTTP.response(200, "tea") end)

fn minute(path :: String) = File.modified(path).unwrap().to_iso8601().slice(0, 16)

test("each machine has its own files, which survive a crash") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> File.append("starts", "x") end)
    Sim.start("b", idle)
    Timer.sleep(1000)
    Sim.start("c", fn ->
      File.append("starts", "y").unwrap()
      File.append(Sim.shared("starts"), "z").unwrap()
      idle()
    end)
    Timer.sleep(1000)
    Sim.restart("c")
    Timer.sleep(1000)
    assert_eq(Sim.on("c", fn -> File.read("starts") end), Ok(Ok("yy")))
    assert_eq(Sim.on("b", fn -> File.list(".") end), Ok(Ok([])))
    assert_eq(Sim.on("b", fn -> File.read(Sim.shared("starts")) end), Ok(Ok("zz")))
  end)
end

test("modification times are virtual") do
  Sim.run(1, fn ->
    File.make_dir("d").unwrap()
    Timer.sleep(60000)
    File.write("d/a", "1").unwrap()
    Timer.sleep(60000)
    File.append("d/a", "2").unwrap()
    Timer.sleep(60000)
    File.make_dir("d").unwrap()
    assert_eq([".", "d", "d/a"].map(minute), [
      "2027-01-15T08:00",
      "2027-01-15T08:01",
      "2027-01-15T08:02"
    ])
    File.rename("d/a", "b").unwrap()
    assert_eq([".", "d", "b"].map(minute), [
      "2027-01-15T08:03",
      "2027-01-15T08:03",
      "2027-01-15T08:02"
    ])
  end)
end

test("ranges, flushes and the monotonic clock are simulated") do
  Sim.run(1, fn ->
    let start = Monotonic.now_nanos()
    Timer.sleep(60000)
    assert(Monotonic.now_nanos() - start >= 60000000000)
    File.write_bytes("a", 1, Bytes.from_utf8("x"), false).unwrap()
    assert_eq([File.sync("a"), File.sync(".")], [Ok(()), Ok(())])
    assert_eq(File.read_bytes("a", 0, 9).map(Bytes.to_hex), Ok("0078"))
    assert_eq(minute("a"), "2027-01-15T08:01")
  end)
end

test("paths are the same in every run") do
  Sim.run(1, fn ->
    let directory = File.temp_dir().unwrap()
    File.write(Path.join(directory, "a"), "").unwrap()
    println("${Path.absolute("menu")} ${directory} ${Sim.shared("menu")}")
    println("${Path.absolute("menu").split("/")}")
    File.write(Path.absolute(Sim.shared("menu")), "tea").unwrap()
    assert_eq(File.read(Sim.shared("menu")), Ok("tea"))
    assert_eq(File.delete_all(directory), Ok(()))
  end)
end

test("output goes into the trace, and input is empty") do
  Sim.run(1, fn ->
    Sim.start("a", fn ->
      Log.set_level(:error)
      Log.info("hidden")
      println("one\ntwo")
    end)
    Timer.sleep(1000)
    Sim.start("b", fn ->
      IO.eprintln("three")
      Timer.sleep(100)
      Log.info("shown")
    end)
    Sim.skew("b", 3600000)
    Timer.sleep(1000)
    assert_eq((IO.next_line(), IO.read_all()), (None, Ok("")))
  end)
end

test("exit stops only its machine") do
  Sim.run(1, fn ->
    Sim.allow_panic("exited with status 3")
    Sim.start("a", fn -> exit(3) end)
    Sim.start("c", fn ->
      attempt("exit")
      panic("still running")
    end)
    Sim.start("b", idle)
    Timer.sleep(1000)
    assert_eq((Sim.on("a", fn -> 1 end), Sim.on("b", fn -> 1 end)), (Err("down"), Ok(1)))
  end)
end

test("servers wait without using CPU time") do
  Sim.run(1, fn ->
    let environment = %{"OTEL_EXPORTER_OTLP_ENDPOINT" => "http://localhost:9"}
    for name in ["a", "b"] do
      Sim.start(name, environment, fn ->
        Ws.serve(fn _conn -> 1 end, fn _conn, _text -> 1 end, fn _conn -> 1 end, 81)
        HTTP.serve(router(), 80)
      end)
    end
    Timer.sleep(3600000)
    assert_eq(Sim.on("a", fn -> HTTP.dispatch(router(), "GET", "/", "").body end), Ok("tea"))
    Sim.stop("a")
    assert_eq((Sim.on("a", fn -> 1 end), Sim.on("b", fn -> 1 end)), (Err("down"), Ok(1)))
  end)
end

test("a port cannot be used twice on one machine") do
  Sim.run(1, fn ->
    Sim.allow_panic("exited with status 1")
    Sim.start("a", fn ->
      Ws.serve(fn _conn -> 1 end, fn _conn, _text -> 1 end, fn _conn -> 1 end, 80)
      HTTP.serve(router(), 80)
    end)
    Timer.sleep(1000)
  end)
end

test("Python runs in place with virtual time") do
  Sim.run(1, fn ->
    Timer.sleep(60000)
    let seen = observe()
    Sim.note("seen", seen)
    assert(seen.starts_with("30000001 08:01 08:01 "))
    let doubled = apply(fn number ->
      Timer.sleep(1000)
      number * 2
    end)
    assert_eq(doubled, 41)
    assert_eq(scope(fn one -> one + 1 end), 2)
    let job = Job.async(fn -> scope(fn _one -> idle() end) end)
    Timer.sleep(1000)
    Process.exit(job, "kill")
    Timer.sleep(1000)
    assert_eq(File.read("left"), Ok("xx"))
  end)
end

test("jobs run on the machine, and file operations take time") do
  Sim.run(1, fn ->
    let sums = Job.map([1, 2], fn n -> (0..n * 1000).to_list().sum() end)
    assert_eq(sums, [Ok(499500), Ok(1999000)])
    let began = Timer.now_ms()
    for _ in 0..100 do
      File.exists("menu")
    end
    assert(Timer.now_ms() - began > 20)
    assert(File.exists(Path.join(Env.folder(), "outside.py")))
  end)
end

test("the admin port responds") do
  Sim.run(1, fn ->
    Sim.start("a", %{"MESH_ADMIN" => "9464"}, idle)
    Timer.sleep(1000)
    assert(Sim.on("a", fn -> HTTP.get("http://localhost:9464/healthz").is_ok() end) == Ok(true))
  end)
end

test("Python sees the clocks and the identity of its machine") do
  Sim.run(1, fn ->
    Sim.start("a", idle)
    Timer.sleep(60000)
    assert_eq(clocks(), [30000001, 1, 1, 1, 0, 0])
    assert_eq(host_names(), ["test", "test", "test"])
    assert_eq(Sim.on("a", host_names), Ok(["a", "a", "a"]))
    assert_eq(Sim.on("a", encoded_node_name), Ok("a@a:4370"))
    let values = identity() ++ Sim.on("a", identity).unwrap()
    assert_eq(values.uniq(), values)
    println("${values} ${constants()}")
  end)
end

test("Python uses the standard descriptors") do
  Sim.run(1, fn -> assert_eq(use_descriptors(), 0) end)
end
