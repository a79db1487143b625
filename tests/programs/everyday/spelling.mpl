# Correct each misspelt word to the most common known word that is one edit away.
fn word(n :: Int) -> String do
  let syllables = ["ba", "ker", "lo", "min", "su", "tra", "ve", "don"]
  syllables.get(n % 8) <> syllables.get(n / 8 % 8) <> syllables.get(n / 64 % 8)
end

fn typed(n :: Int) -> String do
  let meant = word(n * 37)
  case n % 4 do
    0 -> meant
    1 -> meant.slice(0, 2) <> meant.slice(3, meant.length())
    2 -> meant <> "e"
    _ -> "x" <> meant.slice(1, meant.length())
  end
end

fn edits(text :: String) -> List<String> do
  let letters = "abcdefghijklmnopqrstuvwxyz".chars()
  let length = text.length()
  let variants = for i in 0..length + 1 do
    let before = text.slice(0, i)
    let from_here = text.slice(i, length)
    let behind = text.slice(i + 1, length)
    let inserted = letters.map(fn letter -> before <> letter <> from_here end)
    let replaced = letters.map(fn letter -> before <> letter <> behind end)
    [before <> behind] ++ inserted ++ replaced
  end
  variants.flatten()
end

fn correct(text :: String, counts :: Map<String, Int>) -> String? do
  if counts.has_key(text) do
    return Some(text)
  end
  edits(text)
    |> List.filter(fn edit -> counts.has_key(edit) end)
    |> List.max_by(fn edit -> counts.get(edit) end)
end

pub fn run(size :: Int) -> String do
  let counts = (0..size * 5).map(fn n -> word(n * 7 % 401) end).frequencies()
  let corrected = for n in 0..size do
    correct(typed(n), counts).unwrap_or("?")
  end
  corrected.join(" ")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
