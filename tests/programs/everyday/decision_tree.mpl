# Train a decision tree to classify fruit as ripe, and test it on unseen data.
struct Sample do
  features :: List<Float>
  ripe :: Bool
end

type Tree do
  Verdict(Bool)
  Split(feature :: Int, limit :: Float, below :: Tree, above :: Tree)
end

fn sample(n :: Int) -> Sample do
  let features = [37, 59, 83].map(fn k -> ((n * n + n * k) * k % 101).to_float() / 101.0 end)
  let score = features.get(0) + features.get(1) * features.get(2)
  Sample {
    features: features,
    ripe: score > 0.7 or n % 23 == 0
  }
end

fn impurity(samples :: List<Sample>) -> Float do
  if samples.is_empty() do
    return 0.0
  end
  let ripe = samples.count(fn s -> s.ripe end).to_float()
  ripe * (1.0 - ripe / samples.length().to_float())
end

fn divide(samples :: List<Sample>, feature :: Int, limit :: Float) do
  samples.partition(fn s -> s.features.get(feature) < limit end)
end

fn grow(samples :: List<Sample>, depth :: Int) -> Tree do
  if depth == 0 or impurity(samples) == 0.0 do
    return Verdict(samples.count(fn s -> s.ripe end) * 2 > samples.length())
  end
  let (feature, limit) = [0, 1, 2]
    |> List.flat_map(fn feature -> [0.2, 0.4, 0.6, 0.8].map(fn limit -> (feature, limit) end) end)
    |> List.min_by(fn ((feature, limit)) ->
      let (below, above) = divide(samples, feature, limit)
      impurity(below) + impurity(above)
    end)
    |> Option.unwrap
  let (below, above) = divide(samples, feature, limit)
  Split(feature, limit, grow(below, depth - 1), grow(above, depth - 1))
end

fn predict(tree :: Tree, features :: List<Float>) -> Bool do
  case tree do
    Verdict(ripe) -> ripe
    Split(feature, limit, below, _) when features.get(feature) < limit -> predict(below, features)
    Split(_, _, _, above) -> predict(above, features)
  end
end

fn show(Verdict(true)) = "ripe"
fn show(Verdict(false)) = "green"
fn show(Split(feature, limit, below, above)) do
  "(x${feature} < ${limit} ? ${show(below)} : ${show(above)})"
end

pub fn run(size :: Int) -> String do
  let samples = for n in 0..size * 2 do
    sample(n)
  end
  let tree = grow(samples.take(size), 5)
  let right = samples.drop(size).count(fn s -> predict(tree, s.features) == s.ripe end)
  "${right} of ${size} right with ${show(tree)}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
