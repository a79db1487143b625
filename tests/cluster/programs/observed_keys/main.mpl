# Entities and sharded keys for `meshc observe`. Each line of the input is `COMMAND|KEY`.
import Shop
from Shop import Cart

struct Pin do
  digits :: String
end

impl Display for Pin do
  fn to_string(self) -> String do
    println("displayed")
    self.digits
  end
end

struct Cards do
  cards :: Map<Int, String>
  pin :: Pin
  title :: String
end

fn spin(rounds :: Int, total :: Int) -> Int do
  if rounds == 0 do
    total
  else
    spin(rounds - 1, (total * 31 + rounds) % 1000003)
  end
end

@entity service Board do
  fn init(name :: String) do
    println("init ${name.length()}")
    Cards {
      cards: Map.new(),
      pin: Pin { digits: "hidden-digits" },
      title: "private-title"
    }
  end

  call Fill(count :: Int) :: Int do |board|
    let cards = Map.from_list(for n in 0..count do
      (n, "card ${n}")
    end)
    (%{board | cards: cards}, count)
  end

  call Think() :: Int do |board|
    (board, spin(1000000, 0))
  end

  call Hang() :: Int do |board|
    println("hanging")
    Timer.sleep(600000)
    (board, 0)
  end
end

@entity service Clock do
  fn init() = 0

  call Tick() :: Int do |count|
    (count + 1, count + 1)
  end
end

@sharded service Room do
  fn init(_name :: String) = ""

  call Fill(count :: Int) :: Int do |_text|
    ("x".repeat(count), count)
  end

  call Shout() :: Int do |text|
    (text, 1)
  end
end

@sharded service Lobby do
  fn init() = 41

  call Enter() :: Int do |count|
    (count + 1, count + 1)
  end
end

fn forever(work :: Fun() -> Int) -> Int do
  work()
  forever(work)
end

fn run(command :: String, key :: String) do
  case command do
    "board" -> Board.fill(key, 1)
    "large" -> Board.fill(key, 5000)
    "room" -> Room.fill(key, 1)
    "hall" -> Room.fill(key, 300000)
    "others" -> Clock.tick() + Cart.add(-7) + Lobby.enter()
    "hang" -> Board.hang(key)
    "think" -> forever(fn -> Board.think(key) end)
    "shout" -> forever(fn -> Room.shout(key) end)
    _ -> forever(fn -> Cart.add(8) end)
  end
end

actor worker(command :: String, key :: String) do
  let _ = Service.attempt(fn -> run(command, key) end)
  println("ok")
end

actor console() do
  for line in IO.lines() do
    let parts = line.split("|")
    let _ = spawn(worker, parts.get(0), parts.get(1))
  end
  ()
end

fn main() do
  let _ = Node.start(Env.args().get(0), Env.args().get(1))
  for peer in Env.args().drop(2) do
    let _ = Node.connect(peer)
  end
  let _ = spawn(console)
  println("ready")
end
