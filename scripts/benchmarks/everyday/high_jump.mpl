# Rank high jumpers per group by best height, attempts at it and total failures, allowing ties.
let heights = [165, 170, 175, 180, 184, 188, 191, 194, 197]

let groups = ["U18", "U20", "senior", "masters"]

let surnames = ["Berg", "Costa", "Ito", "Novak", "Okafor", "Silva", "Weiss"]

let clearances = ["o", "o", "xo", "-", "o", "xxo", "xo"]

struct Jumper do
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

fn jumper(n :: Int) -> Jumper do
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

fn merit(jumper :: Jumper) -> (Int, Int, Int) = (-jumper.best, jumper.tries, jumper.failures)

fn standings(jumpers :: List<Jumper>) -> List<String> do
  let ranked = jumpers.sort_by(fn j -> (merit(j), j.name) end)
  ranked.group_by(merit).values().reduce([], fn lines, equals ->
    let sign = if equals.length() > 1 do
      "="
    else
      ""
    end
    let place = "${sign}${lines.length() + 1}"
    lines ++ equals.map(fn j -> result_line(place, j) end)
  end)
end

fn result_line(place :: String, jumper :: Jumper) -> String do
  if jumper.best == 0 do
    "   NM ${jumper.name}"
  else
    "${place.pad_start(5)} ${jumper.name.pad_end(12)} ${jumper.best} cm"
  end
end

pub fn run(size :: Int) -> String do
  let entries = (0..size).map(jumper).group_by(fn j -> j.group end)
  entries.keys().sort().flat_map(fn group -> group :: standings(entries.get(group)) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
