pub struct Board do
  name :: String
  players :: List<String>
end

type Event do
  Bonus(String)
end

@sharded(idle: 60000) service Room do
  fn init(name :: String) do
    send(self(), Bonus("host"))
    Board {
      name,
      players: []
    }
  end

  cast Join(player :: String) do |board|
    %{board | players: board.players.append(player)}
  end

  call Show() :: Board do |board|
    (board, board)
  end

  cast Close() do |board|
    Service.stop(self())
    board
  end

  receive do |board|
    Bonus(player) -> %{board | name: "${board.name} of ${player}"}
  end

  terminate do |board|
    println("closing with ${board.players.length()} players")
  end
end

@sharded service Square do
  fn init(side :: Int) = side * side

  call Area() :: Int do |area|
    (area, area)
  end

  call Ignore() :: Int do |area, _reply|
    area
  end
end
