# Find the rhyme scheme of each stanza of a long poem, and the most common schemes.
let openings = [
  "And all along the",
  "I dreamt about the",
  "So softly comes the",
  "We never saw the"
]

let last_words = [
  "night",
  "rain",
  "day",
  "light",
  "stone",
  "way",
  "plain",
  "bone",
  "spring",
  "king"
]

let marks = [",", "", ".", "!", ";"]

fn stanza(n :: Int) -> String do
  let verses = for i in 0..4 + n % 3 do
    let word = last_words.get((n + i * (n / 7) + i * i * 3) % 10)
    "${openings.get((n + i) % 4)} ${word}${marks.get((n + i * 2) % 5)}"
  end
  verses.join("\n")
end

fn ending(verse :: String) -> String do
  let word = verse.words().last().to_lower().chars().filter(String.is_alpha).join("")
  case Regex.captures(~r/[aeiouy]+[^aeiouy]*e?$/, word) do
    Some(found) -> found.head()
    None -> word
  end
end

fn scheme(text :: String) -> String do
  let endings = text.lines().map(ending)
  let sounds = endings.uniq()
  String.from_codes(endings.map(fn sound -> 65 + sounds.index_of(sound).unwrap() end))
end

fn unrhymed(letters :: String) -> Int = letters
  .chars()
  .count(fn letter -> letters.count(letter) == 1 end)

pub fn run(size :: Int) -> String do
  let poem = (0..size).map(stanza).join("\n\n")
  poem.split("\n\n")
    |> List.map(scheme)
    |> List.frequencies
    |> Map.to_list
    |> List.sort_by(fn ((letters, count)) -> (-count, letters.length(), letters) end)
    |> List.map(fn ((letters, count)) ->
      "${letters.pad_end(7)}${count} stanzas, ${unrhymed(letters)} verses unrhymed"
    end)
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
