# Interpret knitting patterns with nested repeats, and draw the resulting chart.
type Step do
  Stitch(name :: String)
  Repeat(steps :: List<Step>, times :: Int)
end

# For each stitch: loops taken from the left needle, loops added to the right, and its symbol.
let stitches = %{
  "k" => (1, 1, "|"),
  "p" => (1, 1, "-"),
  "yo" => (0, 1, "o"),
  "dec" => (2, 1, "/"),
  "inc" => (1, 2, "V")
}

struct Needles do
  left :: Int
  right :: Int
  chart :: String
end

fn row_text(n :: Int) -> String do
  case n % 3 do
    0 -> "k 2 ( yo dec ( k p ) 2 ) ${3 + n % 5} inc"
    1 -> "( p 3 k ) ${5 + n % 7}"
    _ -> "dec ( ( k 2 p ) 2 yo dec ) ${2 + n % 4}"
  end
end

fn parse([], steps) = (steps, [])
fn parse((")" :: rest), steps) = (steps, rest)
fn parse(("(" :: rest), steps) do
  let (inner, rest) = parse(rest, [])
  parse(rest.tail(), steps.append(Repeat(inner, rest.head().to_int().unwrap())))
end
fn parse((name :: count :: rest), steps) when count.is_digit() do
  parse(rest, steps.append(Repeat([Stitch(name)], count.to_int().unwrap())))
end
fn parse((name :: rest), steps) = parse(rest, steps.append(Stitch(name)))

fn knit(needles :: Needles, step :: Step) -> Needles do
  case step do
    Stitch(name) ->
      let (takes, gives, sign) = stitches.get(name)
      if takes > needles.left do
        needles
      else
        Needles {
          left: needles.left - takes,
          right: needles.right + gives,
          chart: needles.chart <> sign
        }
      end
    Repeat(steps, times) -> Iter.reduce(0..times, needles, fn (needles, _) ->
      steps.reduce(needles, knit)
    end)
  end
end

pub fn run(size :: Int) -> String do
  let pattern = (0..size).map(row_text).join("\n")
  let (_, rows) = pattern.lines().reduce((48, []), fn ((count, rows), line) ->
    let (steps, _) = parse(line.words(), [])
    let start = Needles {
      left: count,
      right: 0,
      chart: ""
    }
    let begun = steps.reduce(start, knit)
    let done = knit(begun, Repeat([Stitch("k")], begun.left))
    (done.right, rows.append("${done.chart} ${done.right}"))
  end)
  rows.reverse().join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
