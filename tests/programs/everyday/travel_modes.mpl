# Infer the travel mode for each speedometer reading with the Viterbi algorithm.
struct Mode do
  name :: String
  speed :: Float
  spread :: Float
end

fn modes() -> List<Mode> do
  [
    Mode {
      name: "rest",
      speed: 0.0,
      spread: 1.0
    },
    Mode {
      name: "walk",
      speed: 5.0,
      spread: 2.0
    },
    Mode {
      name: "bike",
      speed: 18.0,
      spread: 5.0
    },
    Mode {
      name: "bus",
      speed: 35.0,
      spread: 12.0
    }
  ]
end

fn fit(mode :: Mode, reading :: Float) -> Float do
  let distance = (reading - mode.speed) / mode.spread
  -0.5 * distance * distance - Math.log(mode.spread)
end

fn switching(from :: Int, to :: Int) -> Float do
  if from == to do
    -0.1
  else
    -3.5
  end
end

fn advance(all :: List<Mode>, scores :: List<Float>, reading :: Float) -> (List<Float>, List<Int>) do
  let best = for (to, mode) in all.enumerate() do
    let ways = for (from, score) in scores.enumerate() do
      (score + switching(from, to), from)
    end
    let (score, from) = ways.max().unwrap()
    (score + fit(mode, reading), from)
  end
  best.unzip()
end

fn likeliest(all :: List<Mode>, readings :: List<Float>) -> List<String> do
  let start = all.map(fn mode -> fit(mode, readings.head()) end)
  let (final, trail) = readings.tail().reduce((start, []), fn ((scores, trail), reading) ->
    let (next, origins) = advance(all, scores, reading)
    (next, origins :: trail)
  end)
  let last = final.index_of(final.max().unwrap()).unwrap()
  let path = trail.reduce([last], fn path, origins -> List.get(origins, path.head()) :: path end)
  path.map(fn index -> all.get(index).name end)
end

pub fn run(size :: Int) -> String do
  let paces = [0.3, 4.5, 33.0, 5.5, 17.0]
  let readings = for n in 0..size do
    paces.get(n / 23 % 5) * (0.5 + (n * 7919 % 100).to_float() / 100.0)
  end
  let path = likeliest(modes(), readings)
  let shares = path.frequencies().to_list().map(fn ((name, count)) -> "${name} ${count}" end)
  "${shares.join(", ")}: ${path.dedup().join(">")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
