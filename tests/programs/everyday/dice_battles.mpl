# Compute the odds of winning a dice battle in a board game, memoizing each battle state.
type Memo = Map<(Int, Int), Float>

struct Outcome do
  attackers_lost :: Int
  defenders_lost :: Int
  chance :: Float
end

fn rolls(0) = [[]]
fn rolls(dice) = rolls(dice - 1).flat_map(fn roll -> (1..7).map(fn pips -> pips :: roll end) end)

# Return the distinct rolls, each sorted with the highest die first, and their frequencies.
fn throws(dice :: Int) -> List<(List<Int>, Int)> do
  rolls(dice).map(fn roll -> roll.sort().reverse().take(2) end).frequencies().to_list()
end

fn outcomes(attack :: Int, defence :: Int) -> List<Outcome> do
  let defences = throws(defence)
  let ways = throws(attack).reduce(%{}, fn (ways, (ours, m)) ->
    defences.reduce(ways, fn (ways, (theirs, n)) ->
      let wins = ours.zip(theirs).count(fn ((a, d)) -> a > d end)
      ways.update(wins, m * n, fn sum -> sum + m * n end)
    end)
  end)
  let total = Int.pow(6, attack + defence).to_float()
  for {wins, count} in ways do
    Outcome {
      attackers_lost: Math.min(attack, defence) - wins,
      defenders_lost: wins,
      chance: count.to_float() / total
    }
  end
end

let rounds = Map.from_list(
  [1, 2, 3].flat_map(fn a -> [1, 2].map(fn d -> ((a, d), outcomes(a, d)) end) end)
)

fn conquest(attackers :: Int, defenders :: Int, memo :: Memo) -> (Float, Memo) do
  case (attackers, defenders, memo.find((attackers, defenders))) do
    (_, 0, _) -> (1.0, memo)
    (0, _, _) -> (0.0, memo)
    (_, _, Some(known)) -> (known, memo)
    _ ->
      let round = rounds.get((Math.min(attackers, 3), Math.min(defenders, 2)))
      let (chance, memo) = round.reduce((0.0, memo), fn ((sum, memo), outcome) ->
        let (later, memo) = conquest(
          attackers - outcome.attackers_lost,
          defenders - outcome.defenders_lost,
          memo
        )
        (sum + outcome.chance * later, memo)
      end)
      (chance, memo.put((attackers, defenders), chance))
  end
end

fn advice(attackers :: Int, defenders :: Int, memo :: Memo) -> (String, Memo) do
  let (chance, memo) = conquest(attackers, defenders, memo)
  if chance >= 0.8 do
    ("against ${defenders} send ${attackers}: ${(chance * 100.0).format(2)}%", memo)
  else
    advice(attackers + 1, defenders, memo)
  end
end

pub fn run(size :: Int) -> String do
  let (lines, _) = (1..size + 1).to_list().reduce(([], %{}), fn ((lines, memo), defenders) ->
    let (line, memo) = advice(1, defenders, memo)
    (lines.append(line), memo)
  end)
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
