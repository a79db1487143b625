"""A program whose two sharded services are in modules that import each other."""

SOURCES = {
    "model": """\
pub struct Seat do
  room :: String
  number :: Int
end

pub type Event do
  Poked
end

pub type Count = Int

pub interface Named do
  fn name(self) -> String
end
""",
    "players": """\
import Rooms

@sharded service Player do
  fn init(_name :: String) = "nothing"

  call Enter(room :: String) :: Int do |last|
    (last, Room.join(room, Service.key()).number)
  end

  cast Notify(text :: String) do |_|
    text
  end

  call Last() :: String do |last|
    (last, last)
  end
end
""",
    "rooms": """\
import Model
from Players import Player

pub struct Board do
  seats :: Int
end

pub type Colour do
  Red
  Shade(Int)
end

pub interface Sized do
  fn size(self) -> Int
end

impl Named for Seat do
  fn name(self) -> String = self.room
end

pub fn greeting(room :: String) = "welcome to ${room}"

service Dice do
end

@entity service Ledger do
end

@sharded service Room do
  fn init(_name :: String) = Board { seats: 0 }

  call Join(player :: String) :: Seat do |board|
    Player.notify(player, greeting(Service.key()))
    let number = board.seats + 1
    (Board { seats: number }, Seat { room: Service.key(), number })
  end

  call Address() :: Pid<Event> do |board|
    (board, self())
  end

  watch Seats() :: Count do |board, _names :: List<String>|
    board.seats
  end

  receive do |board|
    Poked -> Board { seats: board.seats + 100 }
  end
end
""",
    "main": """\
import Players

fn main() do
  println("${Player.enter("ann", "red")} ${Player.last("ann")}")
end
""",
}


def edited(module: str, old: str, new: str, sources: dict[str, str] = SOURCES) -> dict[str, str]:
    """Return the sources with a replacement in one module. An empty `old` appends `new`."""
    text = sources[module]
    assert old in text
    return sources | {module: text.replace(old, new) if old else f"{text}\n{new}\n"}


def with_rooms_first(sources: dict[str, str]) -> dict[str, str]:
    """Rename `Players`, so that it follows `Rooms` in alphabetical order."""
    return {
        name.replace("players", "users"): text.replace("Players", "Users")
        for name, text in sources.items()
    }
