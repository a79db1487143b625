# Compute the probability of winning a tennis match from any score, by memoized recursion.
struct Score do
  mine :: Int
  theirs :: Int
  serving :: Bool
end

struct Rules do
  goal :: Int
  on_serve :: Float
  on_return :: Float
end

type Memo = Map<Score, Float>

fn game_chance(point :: Float) -> Float do
  let miss = 1.0 - point
  let deuce = point * point / (1.0 - 2.0 * point * miss)
  let before_deuce = Math.pow(point, 4.0) * (1.0 + 4.0 * miss + 10.0 * miss * miss)
  before_deuce + 20.0 * Math.pow(point * miss, 3.0) * deuce
end

fn chance(rules :: Rules, score :: Score, memo :: Memo) -> (Float, Memo) do
  case memo.find(score) do
    Some(known) -> (known, memo)
    None when score.mine == rules.goal -> (1.0, memo)
    None when score.theirs == rules.goal -> (0.0, memo)
    None ->
      let game = if score.serving do
        rules.on_serve
      else
        rules.on_return
      end
      let (won, memo) = chance(
        rules,
        %{score | mine: score.mine + 1, serving: not score.serving},
        memo
      )
      let (lost, memo) = chance(
        rules,
        %{score | theirs: score.theirs + 1, serving: not score.serving},
        memo
      )
      let result = game * won + (1.0 - game) * lost
      (result, memo.put(score, result))
  end
end

fn table_row(player :: Int) -> String do
  let serve = 0.55 + (player % 17).to_float() / 100.0
  let back = 0.3 + (player % 13).to_float() / 100.0
  let rules = Rules {
    goal: 12,
    on_serve: game_chance(serve),
    on_return: game_chance(back)
  }
  let (cells, _) = [0, 1, 2, 3].reduce(([], %{}), fn ((cells, memo), behind) ->
    let (odds, memo) = chance(
      rules,
      Score {
        mine: 0,
        theirs: behind,
        serving: true
      },
      memo
    )
    (cells.append(odds.format(4)), memo)
  end)
  "player ${player}: ${cells.join(" ")}"
end

pub fn run(size :: Int) -> String do
  (0..size).to_list().map(table_row).join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
