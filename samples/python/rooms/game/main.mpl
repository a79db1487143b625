# The game rooms. The nodes run this project, and the Python clients import it.
pub fn arrivals() -> Group<String> = Group.of("arrivals")

@sharded service Room do
  fn init(_name :: String) -> Set<String> = Set.new()

  call Join(player :: String) :: Int do |players|
    if not players.contains(player) do
      Group.publish(arrivals(), player)
    end
    let players = players.add(player)
    (players, players.size())
  end

  watch Crowd() :: (Int, List<String>) do |players, spectators|
    (players.size(), spectators)
  end
end

fn main() = Node.start_from_env().unwrap()
