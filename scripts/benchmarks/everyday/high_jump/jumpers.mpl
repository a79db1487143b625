# Jumpers and their cards.
let heights = [165, 170, 175, 180, 184, 188, 191, 194, 197]

let groups = ["U18", "U20", "senior", "masters"]

let surnames = ["Berg", "Costa", "Ito", "Novak", "Okafor", "Silva", "Weiss"]

let clearances = ["o", "o", "xo", "-", "o", "xxo", "xo"]

pub struct Jumper do
  name :: String
  group :: String
  best :: Int
  tries :: Int
  failures :: Int
end

fn card(n :: Int) -> List<String> do
  let cleared = (0..n * 13 % 29 % 9).map(fn k -> clearances.get((n / 3 + k * k + n * k) % 7) end)
  cleared.append("xxx")
end

pub fn jumper(n :: Int) -> Jumper do
  let made = heights.zip(card(n)).filter(fn ((_, marks)) -> marks.ends_with("o") end)
  let (best, marks) = made.max().unwrap_or((0, ""))
  Jumper {
    name: "${surnames.get(n * 3 % 7)} ${n}",
    group: groups.get(n % 4),
    best: best,
    tries: marks.length(),
    failures: made.map(fn ((_, marks)) -> marks.count("x") end).sum()
  }
end
