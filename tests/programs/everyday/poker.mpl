# Deal and rank poker hands, and count each kind of hand.
struct Card do
  rank :: Int
  suit :: Int
end

type Kind do
  HighCard
  Pair
  TwoPairs
  Three
  Straight
  Flush
  FullHouse
  Four
end

fn deal(n :: Int) -> List<Card> do
  # 53 is prime, so no step size selects the same card twice.
  let step = n * 7 % 52 + 1
  let numbers = (0..6).map(fn i -> (n * 31 + i * step) % 53 end).filter(fn k -> k < 52 end)
  numbers.take(5).map(fn k ->
    Card {
      rank: k % 13 + 2,
      suit: k / 13
    }
  end)
end

fn score(hand :: List<Card>) -> (Kind, List<Int>) do
  let (counts, ranks) = hand
    |> List.map(fn card -> card.rank end)
    |> List.frequencies
    |> Map.to_list
    |> List.map(fn ((rank, count)) -> (count, rank) end)
    |> List.sort
    |> List.reverse
    |> List.unzip
  let kind = case counts do
    [4, 1] -> Four
    [3, 2] -> FullHouse
    [3, 1, 1] -> Three
    [2, 2, 1] -> TwoPairs
    [2, 1, 1, 1] -> Pair
    _ when hand.all(fn card -> card.suit == hand.head().suit end) -> Flush
    _ when ranks.head() - ranks.last() == 4 -> Straight
    _ -> HighCard
  end
  (kind, ranks)
end

pub fn run(size :: Int) -> String do
  let scores = (0..size).map(deal).map(score)
  let wins = scores.chunk(2).count(fn pair -> pair.head() > pair.last() end)
  let tally = scores.map(fn ((kind, _)) -> kind end).frequencies()
  let lines = for (kind, count) in tally.to_list().sort() do
    "${kind}: ${count}"
  end
  "the first player wins ${wins} times\n${lines.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
