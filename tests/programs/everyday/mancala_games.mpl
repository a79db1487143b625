# Play Kalah (mancala) with a greedy player against a random player.
# A board lists the current player's six pits and store, followed by those of the opponent.
let store = 6

let other_store = 13

let worth_of_a_turn = 3

fn turned(board :: List<Int>) -> List<Int> = board.drop(7) ++ board.take(7)

fn capture(board :: List<Int>, last :: Int) -> List<Int> do
  let opposite = 12 - last
  if last < store and board.get(last) == 1 and board.get(opposite) > 0 do
    board.set(store, board.get(store) + board.get(opposite) + 1).set(last, 0).set(opposite, 0)
  else
    board
  end
end

# Return the board after the move, and whether the player moves again.
fn sow(board :: List<Int>, pit :: Int) -> (List<Int>, Bool) do
  let places = (1..board.get(pit) + 1).map(fn k -> (pit + k) % other_store end)
  let sown = places.reduce(board.set(pit, 0), fn (board, place) ->
    board.set(place, board.get(place) + 1)
  end)
  (capture(sown, places.last()), places.last() == store)
end

fn promise(board :: List<Int>, pit :: Int) -> Int do
  case sow(board, pit) do
    (sown, true) -> sown.get(store) + worth_of_a_turn
    (sown, false) -> sown.get(store)
  end
end

# Return the seed counts of the greedy player and the opponent.
fn play(board :: List<Int>, greedy :: Bool, seed :: Int) -> (Int, Int) do
  let pits = (0..store).filter(fn pit -> board.get(pit) > 0 end)
  if pits.is_empty() do
    let (own, other) = (board.take(7).sum(), board.drop(7).sum())
    return if greedy do
      (own, other)
    else
      (other, own)
    end
  end
  let pit = if greedy do
    pits.max_by(fn pit -> promise(board, pit) end).unwrap()
  else
    pits.get(seed % pits.length())
  end
  let next_seed = (seed * 75 + 74) % 65537
  case sow(board, pit) do
    (sown, true) -> play(sown, greedy, next_seed)
    (sown, false) -> play(turned(sown), not greedy, next_seed)
  end
end

pub fn run(size :: Int) -> String do
  let side = List.repeat(4, 6).append(0)
  let scores = (0..size).map(fn game -> play(side ++ side, game % 2 == 0, game * 97 + 5) end)
  let wins = scores.count(fn ((greedy, other)) -> greedy > other end)
  let results = scores.map(fn ((greedy, other)) -> "${greedy}:${other}" end)
  "greed wins ${wins} of ${size}: ${results.join(" ")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
