pub struct Page do
  cards :: Map<String, String>
  names :: List<String>
end deriving(Json)

@sharded service Board do
  fn init(_name :: String) -> Map<String, String> = Map.new()

  call Put(id :: String, text :: String) :: Int do |cards|
    (cards.put(id, text), cards.size())
  end

  watch Page() :: Page do |cards, names :: List<String>|
    Page {
      cards,
      names: names.sort()
    }
  end

  watch Share(parts :: Int) :: Int do |cards|
    100 / (parts - cards.size())
  end
end

@entity service Wall do
  fn init(_name :: String) -> Map<String, String> = Map.new()

  call Put(id :: String, text :: String) :: Int do |cards|
    (cards.put(id, text), cards.size())
  end

  watch Page() :: Page do |cards, names :: List<String>|
    Page {
      cards,
      names: names.sort()
    }
  end

  watch Share(parts :: Int) :: Int do |cards|
    100 / (parts - cards.size())
  end
end

@sharded service Lobby do
  fn init() = 1

  watch Guests(presence :: Int) :: (Int, List<Int?>) do |count, guests|
    (count + presence, guests)
  end
end

@entity service Total do
  fn init() = 2

  watch Value() :: Int do |total|
    total
  end
end

fn main() do
  Node.start_from_env().unwrap()
  println("ready ${Node.self()}")
end
