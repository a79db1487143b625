# Play the card game War with shuffled decks, and report the winners and game lengths.
let most_turns = 400

struct Outcome do
  winner :: String
  turns :: Int
  wars :: Int
end

fn shuffled(game :: Int) -> List<Int> do
  let deck = (0..32).map(fn card -> 7 + card / 4 end)
  let (deck, _) = (1..32).step(-1).reduce((deck, game + 1), fn ((deck, seed), i) ->
    let seed = (seed * 1_103_515_245 + 12_345) % 2_147_483_648
    let j = seed / 65_536 % (i + 1)
    (deck.set(i, deck.get(j)).set(j, deck.get(i)), seed)
  end)
  deck
end

fn take_all(hand :: Queue<Int>, cards :: List<Int>) -> Queue<Int> = cards.reduce(hand, Queue.push)

fn play(north :: Queue<Int>, south :: Queue<Int>, pot :: List<Int>, turns :: Int, wars :: Int) -> Outcome do
  if north.is_empty() or south.is_empty() or turns == most_turns do
    let winner = case (north.is_empty(), south.is_empty()) do
      (false, true) -> "north"
      (true, false) -> "south"
      _ -> "nobody"
    end
    return Outcome {
      winner: winner,
      turns: turns,
      wars: wars
    }
  end
  let (a, north) = north.pop()
  let (b, south) = south.pop()
  if a > b do
    play(take_all(north, pot ++ [a, b]), south, [], turns + 1, wars)
  else if b > a do
    play(north, take_all(south, pot ++ [b, a]), [], turns + 1, wars)
  else
    play(north, south, pot ++ [a, b], turns + 1, wars + 1)
  end
end

pub fn run(size :: Int) -> String do
  let outcomes = for game in 0..size do
    let deck = shuffled(game)
    play(take_all(Queue.new(), deck.take(16)), take_all(Queue.new(), deck.drop(16)), [], 0, 0)
  end
  let lines = for {winner, games} in outcomes.group_by(fn outcome -> outcome.winner end) do
    let turns = games.map(fn game -> game.turns end)
    let wars = games.map(fn game -> game.wars end).sum()
    "${winner}: ${games.length()} games, ${turns.min().unwrap()} to ${turns.max().unwrap()} turns, ${wars} wars"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
