# Find cryptic crossword answers hidden in a clue forwards, backwards or in its initials.
let prose = "Grand opera, terribly often sad: the artist's rapid rawhide album; near the old inn"

let lexicon = "dope rate heart strap draw ideal earth tens ton tot rot tar oat star tea art hear"

let vocabulary = prose.words()

let dictionary = Set.from_list(lexicon.words())

struct Clue do
  words :: List<String>
  length :: Int
end

fn clue_text(n :: Int) -> String do
  let words = for k in 0..5 + n % 4 do
    vocabulary.get((n * 5 + k * (1 + n % 3)) % vocabulary.length())
  end
  "${words.join(" ")} (${3 + n / 5 % 3})"
end

fn read_clue(text :: String) -> Clue do
  let (wording, count) = text.split_once(" (").unwrap()
  Clue {
    words: Regex.replace(~r/[^a-z ]/, wording.to_lower(), "").words(),
    length: count.remove_suffix(")").to_int().unwrap()
  }
end

fn hidden_in(letters :: String, length :: Int) -> List<String> do
  (0..letters.length() - length + 1)
    |> Range.map(fn start -> letters.slice(start, start + length) end)
    |> List.filter(fn piece -> dictionary.contains(piece) end)
end

fn answers(clue :: Clue) -> List<String> do
  let letters = clue.words.join("")
  let initials = clue.words.map(fn word -> word.slice(0, 1) end).join("")
  let readings = [("hidden", letters), ("reversed", letters.reverse()), ("initials", initials)]
  readings.flat_map(fn ((device, text)) ->
    for answer in hidden_in(text, clue.length) when not clue.words.contains(answer) do
      "${answer.to_upper()} (${device})"
    end
  end)
end

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    let text = clue_text(n)
    case answers(read_clue(text)) do
      [] -> "${text}: no idea"
      found -> "${text}: ${found.join(" or ")}"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
