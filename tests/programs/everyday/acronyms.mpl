# Find the acronyms in a report, their expansions, and those used before their definition.
let terms = "annual budget control data energy field growth health index joint local market network".words()

fn initials(words :: List<String>) -> String = words
  .map(fn word -> word.slice(0, 1) end)
  .join("")
  .to_upper()

fn sentence(n :: Int) -> String do
  let phrase = [terms.get(n * 7 % 13), terms.get(n / 3 % 13), terms.get(n * n % 5)]
  case n % 5 do
    0 -> "We set up the ${phrase.join(" ")} (${initials(phrase)}) last spring."
    1 | 3 -> "According to the ${initials(phrase)}, costs fell by ${n % 40} percent."
    2 -> "Nobody has asked about ${phrase.join(" ")} (see page ${n % 90})."
    _ -> "The board (CEO) thanks the ${initials(phrase)}."
  end
end

fn definitions(sentences :: List<String>) -> Map<String, (Int, String)> do
  sentences.enumerate().reduce(%{}, fn (known, (number, text)) ->
    Regex.captures_all(~r/([a-z ]+) \(([A-Z]{2,})\)/, text).reduce(known, fn (known, found) ->
      let [_, before, short] = found
      let words = before.words()
      let long = words.drop(words.length() - short.length())
      if initials(long) == short and not known.has_key(short) do
        known.put(short, (number, long.join(" ")))
      else
        known
      end
    end)
  end)
end

pub fn run(size :: Int) -> String do
  let report = (0..size).map(sentence).join(" ")
  let sentences = report.split(". ")
  let known = definitions(sentences)
  let uses = sentences.enumerate()
    |> List.flat_map(fn ((number, text)) ->
      Regex.find_all(~r/\b[A-Z]{2,}\b/, text).map(fn short -> (short, number) end)
    end)
    |> List.group_by(fn ((short, _)) -> short end)
  let lines = for short in uses.keys().sort() do
    let places = uses.get(short)
    case known.find(short) do
      Some((defined, long)) ->
        let early = places.count(fn ((_, number)) -> number < defined end)
        "${short}: ${long}, ${places.length()} uses, ${early} too early"
      None -> "${short}: never explained, ${places.length()} uses"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
