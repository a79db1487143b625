# Transpose a songbook with bracketed chords, and print the chords above the lyrics.
let notes = ["C", "C#", "D", "Eb", "E", "F", "F#", "G", "Ab", "A", "Bb", "B"]

let flavours = ["", "m", "7", "", "m7", "sus4"]

let phrases = [
  "down by the ",
  "river ",
  "we go ",
  "singing all night ",
  "oh ",
  "far from home ",
  "and "
]

fn song_line(n :: Int) -> String do
  if n % 12 == 0 do
    return "# Song ${n / 12 + 1}"
  end
  let pieces = for i in 0..3 + n % 3 do
    "[${notes.get((n * 5 + i * 7) % 12)}${flavours.get((n + i * i) % 6)}]${phrases.get((n * n + i * 3) % 7)}"
  end
  phrases.get(n % 7).capitalize() <> pieces.join("")
end

fn transpose(chord :: String, steps :: Int) -> String do
  let length = if notes.contains(chord.slice(0, 2)) do
    2
  else
    1
  end
  let index = notes.index_of(chord.slice(0, length)).unwrap()
  notes.get((index + steps) % 12) <> chord.slice(length, chord.length())
end

fn set_line(line :: String, steps :: Int) -> String do
  if line.starts_with("# ") do
    let title = line.remove_prefix("# ").to_upper()
    return "\n${title}\n${"=".repeat(title.length())}\n"
  end
  let (opening :: pieces) = line.split("[")
  let (chords, words) = pieces.reduce(("", opening), fn ((chords, words), piece) ->
    let (chord, text) = piece.split_once("]").unwrap()
    let column = Math.max(chords.length(), words.length())
    (chords.pad_end(column) <> transpose(chord, steps) <> " ", words.pad_end(column) <> text)
  end)
  "${chords.trim_end()}\n${words.trim_end()}\n"
end

pub fn run(size :: Int) -> String do
  let book = (0..size).map(song_line).join("\n")
  book.lines().map(fn line -> set_line(line, 5) end).join("")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
