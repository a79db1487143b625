# Build a keyword-in-context concordance of the significant words in a document.
let vocabulary = "the river of a miller and his daughter ran in old stone bridge to winter market under lantern".words()

let stop_words = Set.from_list(["the", "of", "a", "and", "his", "in", "to", "under"])

let width = 24

struct Entry do
  keyword :: String
  line :: Int
  left :: String
  right :: String
end

fn verse(n :: Int) -> String do
  let words = for i in 0..6 + n % 5 do
    vocabulary.get((n * n + i * i * 3 + n / 4 * i + i) % vocabulary.length())
  end
  words.join(" ").capitalize() <> "."
end

fn keyword(word :: String) -> String = word.remove_suffix(".").to_lower()

fn entries(number :: Int, line :: String) -> List<Entry> do
  let words = line.words()
  for (i, word) in words.enumerate() when not stop_words.contains(keyword(word)) do
    Entry {
      keyword: keyword(word),
      line: number,
      left: words.take(i).join(" "),
      right: words.drop(i).join(" ")
    }
  end
end

fn show(entry :: Entry) -> String do
  let length = entry.left.length()
  let left = entry.left.slice(Math.max(0, length - width), length)
  "${"${entry.line}".pad_start(5)} ${left.pad_start(width)} | ${entry.right.slice(0, width)}"
end

pub fn run(size :: Int) -> String do
  let text = (0..size).map(verse).join("\n")
  text.lines()
    |> List.enumerate
    |> List.flat_map(fn ((i, line)) -> entries(i + 1, line) end)
    |> List.sort_by(fn entry -> (entry.keyword, entry.right.to_lower(), entry.line) end)
    |> List.map(show)
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
