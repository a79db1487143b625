pub struct Game do
  node :: String
  seconds :: Int = 0
  scores :: Map<String, Int> = %{}
end deriving(Json)

pub struct Page do
  game :: Game
  players :: List<String>
end deriving(Json)

# One process runs for each room. Its game and its timer move with it to another node.
@sharded(idle: 600000) service Room do
  fn init(_name :: String) do
    Timer.send_every(self(), 1000, :tick)
    Game { node: Node.self() }
  end

  fn resume(game) = %{game | node: Node.self()}

  call Tap(player :: String) :: () do |game|
    let scores = game.scores.update(player, 1, fn n -> n + 1 end)
    (%{game | scores}, ())
  end

  receive do |game|
    _ -> %{game | seconds: game.seconds + 1}
  end

  watch Page() :: Page do |game, players|
    Page { game, players }
  end
end
