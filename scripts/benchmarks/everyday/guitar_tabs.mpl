# Render a guitar piece as six lines of tablature, and break them into systems at bar lines.
let strings = [("e", 64), ("B", 59), ("G", 55), ("D", 50), ("A", 45), ("E", 40)]

let scale = [40, 43, 45, 47, 50, 52, 55, 57, 59, 62, 64, 67, 69, 71, 74, 76]

let page_width = 96

struct Note do
  string :: String
  fret :: Int
  beats :: Int
end

# A pitch is played on the highest string that reaches down to it.
fn note(n :: Int) -> Note do
  let pitch = scale.get((n * n / 5 + n * 3) % 16)
  let (name, open) = strings.find(fn ((_, open)) -> open <= pitch end).unwrap()
  Note {
    string: name,
    fret: pitch - open,
    beats: 1 + n * 7 % 11 % 3
  }
end

fn cell(note :: Note, string :: String) -> String do
  let mark = if note.string == string do
    "${note.fret}"
  else
    ""
  end
  mark.pad_end(1 + 2 * note.beats, "-")
end

fn staff_line(bars :: List<List<Note>>, string :: String) -> String do
  bars.map(fn bar -> "-${bar.map(fn note -> cell(note, string) end).join("")}|" end).join("")
end

# Return the start and end of each system, breaking after the last bar line that fits.
fn breaks(line :: String, start :: Int, found :: List<(Int, Int)>) -> List<(Int, Int)> do
  if start >= line.length() do
    return found
  end
  let window = line.slice(start, start + page_width)
  let stop = start + window.length() - window.reverse().index_of("|").unwrap()
  breaks(line, stop, found.append((start, stop)))
end

pub fn run(size :: Int) -> String do
  let bars = (0..size).map(note).chunk(4)
  let staff = strings.map(fn ((name, _)) -> (name, staff_line(bars, name)) end)
  let (_, top) = staff.head()
  let systems = for (start, stop) in breaks(top, 0, []) do
    staff.map(fn ((name, line)) -> "${name}|${line.slice(start, stop)}" end).join("\n")
  end
  let sheet = systems.join("\n\n")
  "${sheet}\n\n${top.count("|")} bars, ${sheet.count("-0-")} open strings, ${sheet.length()} characters"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
