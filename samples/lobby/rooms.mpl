struct Board do
  room :: String
  seconds :: Int = 0
  scores :: Map<String, Int> = %{}
end deriving(Json)

pub fn sockets(room :: String) -> Group<Frame> = Group.of(room)

fn publish(board :: Board) -> Board do
  Group.publish(sockets(board.room), Text(json { node: Node.self(), board: board }))
  board
end

# One process runs for each room. Its board and its timer move with it to another node.
@sharded(idle: 600000) service Room do
  fn init(room :: String) do
    Timer.send_every(self(), 1000, :tick)
    Board { room: room }
  end

  call Score(player :: String, points :: Int) :: () do |board|
    let scores = board.scores.update(player, points, fn n -> n + points end)
    (publish(%{board | scores}), ())
  end

  receive do |board|
    _ -> publish(%{board | seconds: board.seconds + 1})
  end
end
