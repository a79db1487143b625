@entity service Counter do
  fn init(_key :: String) = 0

  call Add() :: () do |count|
    (count + 1, ())
  end

  watch Share() :: Float do |count|
    1.0 / Int.to_float(2 - count)
  end
end

fn router() = HTTP.router()
  |> HTTP.on_get("/", fn request -> HTTP.watch(request, Counter.share("k")) end)

fn node() do
  Node.start_from_env().unwrap()
  HTTP.serve(router(), 8080)
end

fn patch(value :: String) = "[{\"op\":\"replace\",\"path\":\"\",\"value\":${value}}]"

actor browser() do
  Ws.connect("ws://a:8080/", fn frame -> frame end).unwrap()
  while true do
    receive do
      # This is the server's heartbeat.
      Text("[]") -> ()
      frame -> Sim.note("frame", "${frame}")
    end
  end
end

fn expect_frames(frames :: List<Frame>) do
  let noted = fn -> Sim.history("frame").map(fn ((_, text)) -> text end) end
  Sim.eventually("frames", 10000, fn -> noted() == frames.map(fn frame -> "${frame}" end) end)
end

test("a socket survives a long silence, and closes when its server stops") do
  Sim.run(1, fn ->
    Sim.start("a", node)
    Sim.start("b", node)
    Timer.sleep(2000)
    spawn(browser)
    Timer.sleep(120000)
    Sim.on("b", fn -> Counter.add("k") end).unwrap()
    expect_frames([Text(patch("0.5")), Text(patch("1.0"))])
    Sim.stop("a")
    expect_frames([Text(patch("0.5")), Text(patch("1.0")), Close("1001")])
  end)
end

test("a dispatched request gets the first event") do
  Sim.run(1, fn ->
    Sim.start("a", node)
    let body = Sim.on("a", fn -> HTTP.dispatch(router(), "GET", "/", "").body end)
    assert_eq(body, Ok("data: ${patch("0.5")}\n\n"))
  end)
end
