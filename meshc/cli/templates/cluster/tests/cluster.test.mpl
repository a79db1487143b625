import Api

let machines = ["a", "b", "c"]

fn score() = HTTP.dispatch(Api.router(), "POST", "/rooms/red/ada", "").body

actor player(points :: Int) do
  Timer.sleep(Random.int(0..300))
  case Sim.on(machines.get(Random.int(0..3)), score) do
    Ok(body) ->
      assert_eq(body, json { points: points + 1 })
      player(points + 1)
    Err(reason) ->
      assert_eq(reason, "down")
      player(points)
  end
end

test("a room keeps its points in a rolling deployment") do
  Sim.run(3, fn ->
    for name in machines do
      Sim.start(name, Sim.build("."))
    end
    Timer.sleep(3000)
    spawn(player, 0)
    Sim.rolling_deploy(machines, Sim.build("."))
  end)
end
