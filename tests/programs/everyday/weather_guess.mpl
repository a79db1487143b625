# Infer the most likely weather from a diary of activities with the Viterbi algorithm.
type Weather do
  Sunny
  Cloudy
  Rainy
end

fn kinds() = [Sunny, Cloudy, Rainy]

fn change(before :: Weather, today :: Weather) -> Float do
  case (before, today) do
    (Sunny, Sunny) -> 0.71
    (Sunny, Cloudy) -> 0.22
    (Sunny, Rainy) -> 0.07
    (Cloudy, Sunny) -> 0.26
    (Cloudy, Cloudy) -> 0.45
    (Cloudy, Rainy) -> 0.29
    (Rainy, Sunny) -> 0.11
    (Rainy, Cloudy) -> 0.31
    (Rainy, Rainy) -> 0.58
  end
end

fn habit(Sunny, "walk") = 0.62
fn habit(Cloudy, "shop") = 0.54
fn habit(Rainy, "read") = 0.74
fn habit(Sunny, _) = 0.19
fn habit(Cloudy, _) = 0.23
fn habit(Rainy, _) = 0.13

type Scores = Map<Weather, Float>

type Links = Map<Weather, Weather>

fn step((scores, trail) :: (Scores, List<Links>), activity :: String) -> (Scores, List<Links>) do
  let best = for today in kinds() do
    let score = fn before -> scores.get(before) + Math.log(change(before, today)) end
    let before = kinds().max_by(score).unwrap()
    ((today, score(before) + Math.log(habit(today, activity))), (today, before))
  end
  let (next, links) = best.unzip()
  (Map.from_list(next), Map.from_list(links) :: trail)
end

fn letter(Sunny) = "S"
fn letter(Cloudy) = "C"
fn letter(Rainy) = "R"

pub fn run(size :: Int) -> String do
  let diary = for day in 0..size do
    ["walk", "shop", "read"].get((day / 5 + day * day % 7 / 4) % 3)
  end
  let start = Map.from_list(kinds().map(fn kind -> (kind, 0.0) end))
  let (scores, trail) = diary.reduce((start, []), step)
  let last = kinds().max_by(fn kind -> scores.get(kind) end).unwrap()
  let days = trail.reduce([last], fn days, links -> links.get(days.head()) :: days end)
  "${scores.get(last).format(3)} ${days.tail().map(letter).join("")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
