# Infer each minute's activity from heart rate readings with the Viterbi algorithm.
struct Activity do
  name :: String
  pulse :: Float
  spread :: Float
end

struct Guess do
  score :: Float
  path :: List<String>
end

fn pulses(size :: Int) -> List<Float> do
  for minute in 0..size do
    let t = minute.to_float()
    100.0 + 50.0 * Math.sin(t / 23.0) + 14.0 * Math.sin(t * 1.7)
  end
end

fn fit(activity :: Activity, pulse :: Float) -> Float do
  let z = (pulse - activity.pulse) / activity.spread
  -0.5 * z * z - Math.log(activity.spread)
end

fn change(from :: String, to :: String) -> Float do
  Math.log(if from == to do
    0.91
  else
    0.03
  end)
end

fn advance(guesses :: List<Guess>, activities :: List<Activity>, pulse :: Float) -> List<Guess> do
  for activity in activities do
    let reach = fn guess -> guess.score + change(guess.path.head(), activity.name) end
    let best = guesses.max_by(reach).unwrap()
    Guess {
      score: reach(best) + fit(activity, pulse),
      path: activity.name :: best.path
    }
  end
end

pub fn run(size :: Int) -> String do
  let activities = [
    Activity {
      name: "sleep",
      pulse: 55.0,
      spread: 8.0
    },
    Activity {
      name: "sit",
      pulse: 75.0,
      spread: 10.0
    },
    Activity {
      name: "walk",
      pulse: 105.0,
      spread: 14.0
    },
    Activity {
      name: "run",
      pulse: 145.0,
      spread: 18.0
    }
  ]
  let (first :: later) = pulses(size)
  let start = activities.map(fn a ->
    Guess {
      score: fit(a, first),
      path: [a.name]
    }
  end)
  let best = later
    |> List.reduce(start, fn guesses, pulse -> advance(guesses, activities, pulse) end)
    |> List.max_by(fn guess -> guess.score end)
    |> Option.unwrap
  let path = best.path.reverse()
  let minutes = for {name, count} in path.frequencies() do
    "${name} ${count}"
  end
  "${best.score.format(3)}; ${minutes.join(", ")}; ${path.dedup().join(">")}"
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
