# Compress and decompress a long document with Lempel-Ziv-Welch (LZW).
fn story(size :: Int) -> String do
  let words = "the quick river runs under an old stone bridge and past seven mills".words()
  (0..size).map(fn n -> words.get((n * n + n / 7) % words.length()) end).join(" ")
end

fn compress(text :: String, alphabet :: List<String>) -> List<Int> do
  let initial = Map.from_list(alphabet.enumerate().map(fn ((code, char)) -> (char, code) end))
  let (table, last, codes) = text
    .chars()
    .reduce((initial, "", []), fn ((table, phrase, codes), char) ->
      let longer = phrase <> char
      if table.has_key(longer) do
        (table, longer, codes)
      else
        (table.put(longer, table.size()), char, codes.append(table.get(phrase)))
      end
    end)
  codes.append(table.get(last))
end

fn restore(codes :: List<Int>, alphabet :: List<String>) -> String do
  let first = alphabet.get(codes.head())
  let (_, pieces) = codes.tail().reduce((alphabet, [first]), fn ((table, pieces), code) ->
    let previous = pieces.last()
    # A code may refer to the phrase that it is about to define.
    let phrase = case table.at(code) do
      Some(known) -> known
      None -> previous <> previous.slice(0, 1)
    end
    (table.append(previous <> phrase.slice(0, 1)), pieces.append(phrase))
  end)
  pieces.join("")
end

pub fn run(size :: Int) -> String do
  let text = story(size)
  let alphabet = " abcdefghijklmnopqrstuvwxyz".chars()
  let codes = compress(text, alphabet)
  let verdict = if restore(codes, alphabet) == text do
    "intact"
  else
    "damaged"
  end
  "${text.length()} characters in ${codes.length()} codes with the sum ${codes.sum()}, ${verdict}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
