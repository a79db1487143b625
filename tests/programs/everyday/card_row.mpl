# Find the optimal play, with memoization, when two players take cards from the ends of a row.
type Memo = Map<(Int, Int), Int>

fn lead(cards :: List<Int>, from :: Int, to :: Int, memo :: Memo) -> (Int, Memo) do
  if from == to do
    return (0, memo)
  end
  case memo.find((from, to)) do
    Some(known) -> (known, memo)
    None ->
      let (after_left, memo) = lead(cards, from + 1, to, memo)
      let (after_right, memo) = lead(cards, from, to - 1, memo)
      let best = Math.max(cards.get(from) - after_left, cards.get(to - 1) - after_right)
      (best, memo.put((from, to), best))
  end
end

fn play(cards :: List<Int>, from :: Int, to :: Int, memo :: Memo) -> List<String> do
  if from == to do
    return []
  end
  let (best, memo) = lead(cards, from, to, memo)
  let (after_left, memo) = lead(cards, from + 1, to, memo)
  if cards.get(from) - after_left == best do
    "L${cards.get(from)}" :: play(cards, from + 1, to, memo)
  else
    "R${cards.get(to - 1)}" :: play(cards, from, to - 1, memo)
  end
end

pub fn run(size :: Int) -> String do
  let games = for game in 0..size do
    let cards = for n in 0..24 + game % 9 do
      (n * n * 7 + game * 31 + n * game) % 13 + 1
    end
    let (margin, memo) = lead(cards, 0, cards.length(), %{})
    "game ${game}, lead ${margin}: ${play(cards, 0, cards.length(), memo).join(" ")}"
  end
  games.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
