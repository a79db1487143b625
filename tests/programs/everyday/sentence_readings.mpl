# Count the parses of each sentence under a grammar with the CYK algorithm.
let rules = [
  ("S", "NP", "VP"),
  ("VP", "V", "NP"),
  ("VP", "VP", "PP"),
  ("NP", "Det", "N"),
  ("NP", "NP", "PP"),
  ("N", "Adj", "N"),
  ("PP", "P", "NP")
]

let nouns = ["dog", "park", "saw", "hill", "watch"]

let verbs = ["saw", "likes", "watch"]

let prepositions = ["in", "with", "near"]

let lexicon = [("N", nouns), ("V", verbs), ("P", prepositions), ("Det", ["a"]), ("Adj", ["big"])]

type Chart = Map<(Int, Int), Map<String, Int>>

fn noun_phrase(n) when n % 3 == 0 = "a big ${nouns.get(n % 5)}"
fn noun_phrase(n) = "a ${nouns.get(n % 5)}"

fn sentence(n :: Int) -> String do
  let places = for i in 0..1 + n % 4 do
    "${prepositions.get((n + i) % 3)} ${noun_phrase(n * 7 + i)}"
  end
  "${noun_phrase(n)} ${verbs.get(n % 3)} ${noun_phrase(n / 2)} ${places.join(" ")}"
end

fn classes(word :: String) -> Map<String, Int> do
  let found = for (symbol, members) in lexicon when members.contains(word) do
    (symbol, 1)
  end
  Map.from_list(found)
end

fn cell(chart :: Chart, start :: Int, stop :: Int) -> Map<String, Int> do
  Iter.reduce(start + 1..stop, %{}, fn counts, middle ->
    let (left, right) = (chart.get((start, middle)), chart.get((middle, stop)))
    rules.reduce(counts, fn (counts, (symbol, first, second)) ->
      if left.has_key(first) and right.has_key(second) do
        counts.put(symbol, counts.get_or(symbol, 0) + left.get(first) * right.get(second))
      else
        counts
      end
    end)
  end)
end

fn readings(words :: List<String>) -> Int do
  let count = words.length()
  let singles = Map.from_list(
    words.enumerate().map(fn ((i, word)) -> ((i, i + 1), classes(word)) end)
  )
  let chart = Iter.reduce(2..count + 1, singles, fn chart, length ->
    Iter.reduce(0..count - length + 1, chart, fn chart, start ->
      chart.put((start, start + length), cell(chart, start, start + length))
    end)
  end)
  chart.get((0, count)).get_or("S", 0)
end

pub fn run(size :: Int) -> String do
  let lines = for text in (0..size).map(sentence) do
    "${text}: ${readings(text.words())} readings"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
