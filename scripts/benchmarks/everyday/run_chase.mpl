# Compute the odds of a cricket run chase with optimal tactics for each ball, with memoization.
struct Outcome do
  chance :: Float
  runs :: Int
  wickets :: Int
end

# Balls remaining, wickets in hand, runs needed.
type State = (Int, Int, Int)

type Memo = Map<State, Float>

fn outcomes(dot :: Float, single :: Float, four :: Float, six :: Float, out :: Float) -> List<Outcome> do
  for (chance, runs, wickets) in [
    (dot, 0, 0),
    (single, 1, 0),
    (four, 4, 0),
    (six, 6, 0),
    (out, 0, 1)
  ] do
    Outcome {
      chance: chance,
      runs: runs,
      wickets: wickets
    }
  end
end

let approaches = [
  ("nudge", outcomes(0.31, 0.59, 0.07, 0.01, 0.02)),
  ("slog", outcomes(0.27, 0.23, 0.21, 0.16, 0.13))
]

fn with_approach(state :: State, approach :: List<Outcome>, memo :: Memo) -> (Float, Memo) do
  let (balls, wickets, needed) = state
  approach.reduce((0.0, memo), fn ((sum, known), outcome) ->
    let (chance, more) = winning(
      (balls - 1, wickets - outcome.wickets, needed - outcome.runs),
      known
    )
    (sum + outcome.chance * chance, more)
  end)
end

fn best_approach(state :: State, memo :: Memo) -> ((Float, String), Memo) do
  approaches.reduce(((-1.0, ""), memo), fn ((best, known), (name, approach)) ->
    let (chance, more) = with_approach(state, approach, known)
    if (chance, name) > best do
      ((chance, name), more)
    else
      (best, more)
    end
  end)
end

fn winning(state :: State, memo :: Memo) -> (Float, Memo) do
  case (state, memo.find(state)) do
    (_, Some(chance)) -> (chance, memo)
    ((_, _, needed), _) when needed <= 0 -> (1.0, memo)
    ((balls, wickets, needed), _) when wickets == 0 or needed > 6 * balls -> (0.0, memo)
    _ ->
      let ((chance, _), known) = best_approach(state, memo)
      (chance, known.put(state, chance))
  end
end

pub fn run(size :: Int) -> String do
  let states = (1..4).map(fn wickets ->
    (2..5).map(fn rate -> (size, wickets, size * rate / 2) end)
  end)
  let (lines, _) = states.flatten().reduce(([], %{}), fn ((lines, memo), state) ->
    let (balls, wickets, needed) = state
    let ((chance, name), known) = best_approach(state, memo)
    let line = "${needed} off ${balls} with ${wickets} in hand: ${name}, ${(100.0 * chance).format(2)}%"
    (lines.append(line), known)
  end)
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
