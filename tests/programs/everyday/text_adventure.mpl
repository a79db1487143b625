# Interpret text adventure commands: walking, taking, dropping and unlocking doors.
let rooms = ["hall", "library", "cellar", "garden", "tower", "crypt"]

let things = ["lamp", "key", "rope", "book", "coin"]

let exits = %{
  "hall" => %{"north" => "library", "east" => "garden", "down" => "cellar"},
  "library" => %{"south" => "hall", "up" => "tower"},
  "cellar" => %{"up" => "hall", "north" => "crypt"},
  "garden" => %{"west" => "hall"},
  "tower" => %{"down" => "library"},
  "crypt" => %{"south" => "cellar"}
}

let needs = %{"tower" => "key", "crypt" => "lamp"}

struct Game do
  room :: String
  places :: Map<String, String>
end

fn command(n :: Int) -> String do
  let luck = (n * n * 31 + n * 17) % 1009
  case luck % 8 do
    0 | 1 | 2 -> "go ${["north", "south", "east", "west", "up", "down"].get(luck / 8 % 6)}"
    3 | 4 -> "Take the ${things.get(luck / 8 % 5)}"
    5 -> "drop ${things.get(luck / 8 % 5)}"
    6 -> "look"
    _ -> ["inventory", "sing a song"].get(luck / 8 % 2)
  end
end

fn things_in(game :: Game, place :: String) -> String do
  case game.places.filter(fn _, here -> here == place end).keys() do
    [] -> "nothing"
    found -> found.join(", ")
  end
end

fn walk(game :: Game, direction :: String) -> (Game, String) do
  case exits.get(game.room).find(direction) do
    None -> (game, "There is no way ${direction}.")
    Some(room) -> case needs.find(room) do
      Some(thing) when game.places.get(thing) != "bag" -> (game, "You need the ${thing}.")
      _ -> (%{game | room: room}, "You enter the ${room}.")
    end
  end
end

fn move(game :: Game, thing :: String, source :: String, target :: String) -> (Game, String) do
  if game.places.find(thing) == Some(source) do
    (%{game | places: game.places.put(thing, target)}, "The ${thing} is now in the ${target}.")
  else
    (game, "There is no ${thing} in the ${source}.")
  end
end

fn obey(game :: Game, line :: String) -> (Game, String) do
  case line.to_lower().words().filter(fn word -> word != "the" end) do
    ["go", direction] -> walk(game, direction)
    ["take", thing] -> move(game, thing, game.room, "bag")
    ["drop", thing] -> move(game, thing, "bag", game.room)
    ["look"] -> (game, "In the ${game.room} you see ${things_in(game, game.room)}.")
    ["inventory"] -> (game, "You carry ${things_in(game, "bag")}.")
    _ -> (game, "I do not understand.")
  end
end

pub fn run(size :: Int) -> String do
  let start = Game {
    room: "hall",
    places: Map.from_list(things.zip(rooms))
  }
  let (_, transcript) = (0..size).map(command).reduce((start, []), fn ((game, transcript), line) ->
    let (game, answer) = obey(game, line)
    (game, transcript.append("> ${line}\n${answer}"))
  end)
  transcript.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
