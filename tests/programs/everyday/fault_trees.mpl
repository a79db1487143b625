# Analyze fault trees for failure probability, minimal cut sets and the best parts to replace.
let kinds = ["pump", "valve", "sensor", "relay", "fuse"]

type Fault do
  Part(name :: String, chance :: Float)
  AllOf(List<Fault>)
  AnyOf(List<Fault>)
end

fn grow(n :: Int, depth :: Int) -> Fault do
  if depth == 0 or (depth < 3 and n % 5 == 0) do
    return Part("${kinds.get(n / 3 % 5)} ${n}", (1 + n * 7 % 19).to_float() / 97.0)
  end
  let causes = (1..3 + n % 2).map(fn k -> grow(n * 3 + k, depth - 1) end)
  if (n + depth) % 3 == 0 do
    AllOf(causes)
  else
    AnyOf(causes)
  end
end

fn chance(fault :: Fault) -> Float do
  case fault do
    Part(_, own) -> own
    AllOf(causes) -> causes.reduce(1.0, fn (product, cause) -> product * chance(cause) end)
    AnyOf(causes) -> 1.0 -
      causes.reduce(1.0, fn (product, cause) -> product * (1.0 - chance(cause)) end)
  end
end

fn fewest(fault :: Fault) -> List<String> do
  case fault do
    Part(name, _) -> [name]
    AllOf(causes) -> causes.flat_map(fewest)
    AnyOf(causes) -> causes.map(fewest).min_by(List.length).unwrap()
  end
end

# Return the tree with the parts of one kind upgraded to fail a quarter as often.
fn renew(fault :: Fault, kind :: String) -> Fault do
  case fault do
    Part(name, own) when name.starts_with(kind) -> Part(name, own / 4.0)
    Part(_, _) -> fault
    AllOf(causes) -> AllOf(causes.map(fn cause -> renew(cause, kind) end))
    AnyOf(causes) -> AnyOf(causes.map(fn cause -> renew(cause, kind) end))
  end
end

pub fn run(size :: Int) -> String do
  let lines = for n in 1..size + 1 do
    let plant = grow(n, 5)
    let (lowest, kind) = kinds.map(fn kind -> (chance(renew(plant, kind)), kind) end).min().unwrap()
    "plant ${n}: ${chance(plant).format(5)}, with new ${kind}s ${lowest.format(5)}; stopped by ${fewest(plant).join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
