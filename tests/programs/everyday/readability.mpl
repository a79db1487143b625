# Compute the Flesch readability score of each paragraph of a document.
fn sentence(n :: Int) -> String do
  let vocabulary = "we take the little boat across an unusually beautiful lake while everybody considers simple alternatives to rain".words()
  let words = for i in 0..4 + n * 7 % 11 do
    vocabulary.get((n * 5 + i * i + n / 4 * i) % vocabulary.length())
  end
  words.join(" ").capitalize() <> [".", ".", "?", "!"].get(n % 4)
end

fn paragraph(n :: Int) -> String do
  let sentences = for i in 0..3 + n % 4 do
    sentence(n * 6 + i)
  end
  sentences.join(" ")
end

fn syllables(word :: String) -> Int do
  let groups = Regex.find_all(~r/[aeiouy]+/, word).length()
  let silent = word.ends_with("e") and not word.ends_with("le")
  if silent and groups > 1 do
    groups - 1
  else
    groups
  end
end

fn verdict(ease) when ease >= 70.0 = "easy"
fn verdict(ease) when ease >= 40.0 = "fair"
fn verdict(_) = "hard"

fn review(text :: String) -> String do
  let sentences = Regex.split(~r/[.?!]/, text).count(fn part -> not part.trim().is_empty() end)
  let words = Regex.find_all(~r/[a-z]+/, text.to_lower())
  let counts = words.map(syllables)
  let per_sentence = words.length().to_float() / sentences.to_float()
  let per_word = counts.sum().to_float() / words.length().to_float()
  let ease = 206.835 - 1.015 * per_sentence - 84.6 * per_word
  let long = counts.count(fn count -> count >= 3 end)
  "${ease.format(1)} (${verdict(ease)}), ${words.length()} words, ${long} of them long"
end

pub fn run(size :: Int) -> String do
  let text = (0..size).to_list().map(paragraph).join("\n\n")
  let lines = for (i, part) in text.split("\n\n").enumerate() do
    "${i + 1}: ${review(part)}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
