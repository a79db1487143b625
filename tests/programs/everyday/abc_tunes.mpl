# Parse folk tunes in ABC notation, and report their range and any bars of the wrong length.
let semitones = %{"C" => 0, "D" => 2, "E" => 4, "F" => 5, "G" => 7, "A" => 9, "B" => 11}

let figures = [
  "G2AB",
  "c2^c2",
  "d/e/fga",
  "_B,2D2",
  "z2e'2",
  "FAdf",
  "E4",
  "g3f",
  "B,CDE",
  "a2z/b/a",
  "A3"
]

struct Note do
  pitch :: Int?
  sixteenths :: Int
end

fn tune(n :: Int) -> String do
  let bars = for k in 0..8 do
    "${figures.get((n + k * k) % 10)} ${figures.get((n * 3 + k * 5) % 11)}"
  end
  bars.join(" | ")
end

fn accidental(("^" :: rest)) = (1, rest)
fn accidental(("_" :: rest)) = (-1, rest)
fn accidental(rest) = (0, rest)

fn octaves(("'" :: rest), shift) = octaves(rest, shift + 12)
fn octaves(("," :: rest), shift) = octaves(rest, shift - 12)
fn octaves(rest, shift) = (shift, rest)

fn duration(chars :: List<String>) -> (Int, List<String>) do
  case chars do
    "/" :: rest -> (1, rest)
    digit :: rest when digit.is_digit() -> (2 * digit.to_int().unwrap(), rest)
    _ -> (2, chars)
  end
end

fn pitch(chars :: List<String>) -> (Int?, List<String>) do
  let (sharp, rest) = accidental(chars)
  let (letter :: rest) = rest
  if letter == "z" do
    return (None, rest)
  end
  let base = if letter == letter.to_upper() do
    60
  else
    72
  end
  let (shift, rest) = octaves(rest, 0)
  (Some(base + semitones.get(letter.to_upper()) + sharp + shift), rest)
end

fn parse(chars :: List<String>, bar :: List<Note>, bars :: List<List<Note>>) -> List<List<Note>> do
  case chars do
    [] -> bars.append(bar)
    " " :: rest -> parse(rest, bar, bars)
    "|" :: rest -> parse(rest, [], bars.append(bar))
    _ ->
      let (height, rest) = pitch(chars)
      let (sixteenths, rest) = duration(rest)
      parse(
        rest,
        bar.append(Note {
          pitch: height,
          sixteenths: sixteenths
        }),
        bars
      )
  end
end

fn describe(text :: String) -> String do
  let bars = parse(text.chars(), [], [])
  let pitches = bars.flatten().filter_map(fn note -> note.pitch end)
  let wrong = for (i, bar) in bars.enumerate() when bar.map(fn note -> note.sixteenths end).sum()
      != 16 do
    "${i + 1}"
  end
  "${pitches.length()} notes from ${pitches.min().unwrap()} to ${pitches.max().unwrap()}, wrong bars [${wrong.join(" ")}]"
end

pub fn run(size :: Int) -> String = (0..size).map(tune).map(describe).join("\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
