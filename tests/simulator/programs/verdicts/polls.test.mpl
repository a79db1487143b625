# A room moves and publishes, and the test then polls in vain.

fn news() -> Group<Int> = Group.of("news")

@sharded service Room do
  fn init(_name :: String) = 0

  cast Score() do |points|
    Group.publish(news(), points + 1)
    points + 1
  end

  call Points() :: Int do |points|
    (points, points)
  end
end

@entity service Total do
  fn init(_name :: String) = 0

  call Read() :: Int do |total|
    (total, total)
  end
end

fn total() = ["a", "b"]
  .map(fn name -> Sim.on(name, fn -> Room.points("red") + Total.read("all") end).unwrap() end)
  .sum()

fn server() do
  HTTP.router()
    |> HTTP.on_get("/total", fn _ -> HTTP.response(200, "7") end)
    |> HTTP.serve(80)
end

test("the total is never reached") do
  Sim.run(1, fn ->
    for name in ["a", "b"] do
      Sim.start(name, Node.start_from_env)
    end
    Sim.external("web", server)
    Timer.sleep(1000)
    for name in ["a", "b"] do
      Sim.on(name, fn -> Room.score("red") end).unwrap()
      Sim.stop(name)
      Sim.restart(name)
      Timer.sleep(1000)
    end
    Sim.eventually("the total is 9", 8000, fn ->
      HTTP.get("http://web/total").is_ok() and total() == 9
    end)
  end)
end
