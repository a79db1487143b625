# Two players in each of four rooms tap and watch on three simulated nodes.

from Rooms import Page, Room

let machines = ["a", "b", "c"]

let rooms = ["red", "green", "blue", "gold"]

let players = ["ann", "bob"]

fn any_machine() = machines.get(Random.int(0..3))

fn note_pages(room :: String, player :: String) do
  Watch.subscribe(Room.page(room, as: player), fn page -> page end)
  while true do
    receive do
      page -> Sim.note("${room}/${player}", Json.encode(page))
    end
  end
end

# Watch on a random node, as behind a load balancer, and on another one whenever it stops.
fn viewer(room, player) do
  while true do
    let _ = Sim.on(any_machine(), fn -> note_pages(room, player) end)
    Timer.sleep(100)
  end
end

fn latest(room, player) -> Page? do
  let (_machine, text) = Sim.history("${room}/${player}").reverse().at(0)?
  Page.from_json(text).ok()
end

fn expect_score(expected_rooms, score) do
  for room in expected_rooms do
    for player in players do
      Sim.eventually("${player} sees both players with ${score} in ${room}", 30000, fn ->
        case latest(room, player) do
          Some(page) ->
            let scores = players.map(fn name -> page.game.scores.get_or(name, 0) end)
            page.players.sort() == players and scores == [score, score]
          None -> false
        end
      end)
    end
  end
end

# Wait until the rooms have spread over the nodes, and the players have reconnected.
fn settle() = Timer.sleep(3000)

fn start() do
  for machine in machines do
    Sim.start(machine, %{"HOST" => "0.0.0.0"}, Sim.build("."))
  end
  settle()
  for room in rooms do
    for player in players do
      spawn(viewer, room, player)
    end
  end
  expect_score(rooms, 0)
end

fn tap(number :: Int) do
  for room in rooms do
    for player in players do
      let response = Http.build(
        :post,
        "http://${any_machine()}:8080/play?room=${room}&player=${player}"
      )
        |> Http.header("Idempotency-Key", "tap-${number}")
        |> Http.send()
      assert_eq(response.unwrap().status, 204)
    end
  end
end

test("a rolling restart keeps the scores, and a repeated tap counts once") do
  Sim.run(5, fn ->
    start()
    tap(0)
    for (index, machine) in machines.enumerate() do
      Sim.stop(machine)
      Sim.restart(machine)
      settle()
      tap(index)
      tap(index + 1)
      expect_score(rooms, index + 2)
    end
  end)
end

test("a crash resets only the rooms of its node, and their players stay") do
  Sim.run(5, fn ->
    start()
    tap(0)
    expect_score(rooms, 1)
    let host = fn room -> latest(room, "ann").unwrap().game.node end
    let (lost, kept) = rooms.partition(fn room -> host(room) == host("red") end)
    Sim.crash(host("red").split("@").head())
    settle()
    expect_score(lost, 0)
    expect_score(kept, 1)
    Sim.sometimes("a room survives", kept != [])
  end)
end
