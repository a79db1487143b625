# Two players in each of four rooms use WebSockets on three simulated nodes.

type Input do
  Socket(Frame)
  Tap
end

struct Board do
  scores :: Map<String, Int>
end deriving(Json)

struct Update do
  node :: String
  board :: Board
end deriving(Json)

fn machines() = ["a", "b", "c"]

fn rooms() = ["red", "green", "blue", "gold"]

# Connect to a random machine, as a load balancer would, and reconnect whenever the socket closes.
fn browser(room, player) do
  let machine = machines().get(Random.int(0..3))
  case Ws.connect("ws://${machine}:8080/play?room=${room}&player=${player}", Socket) do
    Ok(socket) -> relay(socket, room, player)
    Err(_) -> Timer.sleep(100)
  end
  browser(room, player)
end

fn relay(socket, room, player) do
  receive do
    Socket(Text(text)) ->
      Sim.note("${room}/${player}", text)
      relay(socket, room, player)
    Socket(_) -> ()
    Tap ->
      send(socket, Text("tap"))
      relay(socket, room, player)
  end
end

fn latest(room, player) -> Update? do
  Sim.notes("${room}/${player}").values().at(0).map(fn text -> Update.from_json(text).unwrap() end)
end

fn expect_score(rooms, score) do
  let scores = %{"ann" => score, "bob" => score}
  for room in rooms do
    for player in scores.keys() do
      Sim.eventually("${player} sees ${scores} in ${room}", 30000, fn ->
        latest(room, player).map(fn update -> update.board.scores end) == Some(scores)
      end)
    end
  end
end

# Wait until the rooms have spread over the nodes, and the players have reconnected.
fn settle() = Timer.sleep(3000)

fn start() do
  for machine in machines() do
    Sim.start(machine, %{"HOST" => "0.0.0.0"}, Sim.build("."))
  end
  settle()
  let browsers = rooms()
    .flat_map(fn room -> [spawn(browser, room, "ann"), spawn(browser, room, "bob")] end)
  expect_score(rooms(), 0)
  browsers
end

fn tap(browsers, score) do
  for browser in browsers do
    send(browser, Tap)
  end
  expect_score(rooms(), score)
end

test("each room keeps its scores through a rolling restart") do
  Sim.run(5, fn ->
    let browsers = start()
    tap(browsers, 1)
    for (index, machine) in machines().enumerate() do
      Sim.stop(machine)
      Sim.restart(machine)
      settle()
      tap(browsers, index + 2)
    end
  end)
end

test("a crash resets only the rooms of its node, and their players join again") do
  Sim.run(5, fn ->
    tap(start(), 1)
    let host = fn room -> latest(room, "ann").unwrap().node end
    let (lost, kept) = rooms().partition(fn room -> host(room) == host("red") end)
    Sim.crash(host("red").split("@").head())
    settle()
    expect_score(lost, 0)
    expect_score(kept, 1)
    Sim.sometimes("a room survives", kept != [])
  end)
end
