fn texts(key :: String) = Sim.history(key).map(fn ((_, text)) -> text end)

fn tick() do
  Sim.note("tick", "")
  Timer.sleep(10)
  tick()
end

fn is_ticking() -> Bool do
  let before = texts("tick")
  Timer.sleep(20)
  texts("tick") != before
end

test("chaos does not resume a machine that the test has paused") do
  Sim.run(1, fn ->
    Sim.start("a", tick)
    let chaos = Job.async(fn -> Sim.chaos(100, [:pause]) end)
    Timer.sleep(30)
    assert(not is_ticking())
    Sim.pause("a")
    Job.await(chaos).unwrap()
    assert(not is_ticking())
  end)
end

test("two calls of Sim.at get the same event") do
  Sim.run(1, fn ->
    Sim.at("after note tick", Sim.crash)
    Sim.at("after note tick", fn machine -> Sim.note("seen", machine) end)
    Sim.start("a", tick)
    Timer.sleep(50)
    assert_eq((texts("tick"), texts("seen")), ([""], ["a"]))
  end)
end

test("only the first Sim.at has an effect") do
  Sim.run(1, fn ->
    Sim.at("after note tick", Sim.crash)
    Sim.start("a", tick)
    Timer.sleep(50)
    Sim.at("after note tick", Sim.pause)
    Timer.sleep(50)
  end)
end

fn router() = HTTP.on_get(HTTP.router(), "/", fn _ -> HTTP.response(200, "") end)

test("only faults with an effect count") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> HTTP.serve(router(), 80) end)
    Sim.start("b", fn -> () end)
    Timer.sleep(50)
    for fault in [Sim.crash, Sim.stop, Sim.pause] do
      fault("b")
    end
    Sim.reset("a")
    Sim.drop("b", 10)
    Sim.delay("b", 10)
    Sim.delay("a", 10)
    Sim.partition(["b"])
    let get = fn ->
      Http.build(:get, "http://a/")
        |> Http.timeout(100)
        |> Http.send()
    end
    Sim.drop("a", 1000)
    assert(get().is_err())
    Sim.cut("a", "test")
    assert(get().is_err())
  end)
end

test("a deadlock with a fault and another without") do
  Sim.run(1, fn ->
    Sim.start("a", fn ->
      Sim.note("start", "")
      Timer.sleep(200)
    end)
    Timer.sleep(1)
    Sim.chaos(100, [:crash])
    Timer.sleep(1)
    if texts("start").length() > 1 do
      receive do
        1 -> ()
      end
    else
      receive do
        2 -> ()
      end
    end
  end)
end
